// Package command is a test double of Pulumi's command provider. It implements command:local:Command and
// command:remote:Command. In comments, "the original" means Pulumi's provider.
package command

import (
	"context"

	p "github.com/pulumi/pulumi-go-provider"
	"github.com/pulumi/pulumi-go-provider/infer"
	"github.com/pulumi/pulumi/sdk/v3/go/common/resource"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// Provider returns the provider with the local and the remote Command.
func Provider() p.Provider {
	return serve.Provider(
		[]infer.InferredResource{infer.Resource(&Local{}), infer.Resource(&Remote{})},
		serve.Unserved{
			"command:local:Command":  {"assetPaths", "archivePaths"},
			"command:remote:Command": {"connection.agentSocketPath", "connection.proxy.agentSocketPath"},
		},
	)
}

// Args are the inputs that both commands share. Changing any input runs the update command, or the create command if
// there is none. Only triggers cause a replacement: the tag covers adding or removing the list, and the SDK covers
// changes to its elements.
type Args struct {
	Create *string `pulumi:"create,optional"`
	Update *string `pulumi:"update,optional"`
	Delete *string `pulumi:"delete,optional"`

	Triggers               *[]any            `pulumi:"triggers,optional" provider:"replaceOnChanges"`
	Stdin                  *string           `pulumi:"stdin,optional"`
	Logging                *Logging          `pulumi:"logging,optional"`
	Environment            map[string]string `pulumi:"environment,optional"`
	AddPreviousOutputInEnv *bool             `pulumi:"addPreviousOutputInEnv,optional"`
}

// Outputs are the streams of the last run, without their final newline. The provider never marks them as secret.
type Outputs struct {
	Stdout string `pulumi:"stdout"`
	Stderr string `pulumi:"stderr"`
}

// previous returns the environment variables that pass the output of the previous run to the next run.
func (a Args) previous(o Outputs) map[string]string {
	env := map[string]string{}
	if a.AddPreviousOutputInEnv != nil && !*a.AddPreviousOutputInEnv {
		return env
	}
	if o.Stdout != "" {
		env["PULUMI_COMMAND_STDOUT"] = o.Stdout
	}
	if o.Stderr != "" {
		env["PULUMI_COMMAND_STDERR"] = o.Stderr
	}
	return env
}

// runner runs one command line. before is the output of the previous run.
type runner func(ctx context.Context, line string, before Outputs) (Outputs, error)

// create runs the create command, if there is one. Nothing runs in a preview.
func (a Args) create(ctx context.Context, name string, dryRun bool, run runner) (string, Outputs, error) {
	id, err := resource.NewUniqueHex(name, 8, 0)
	if err != nil || dryRun || a.Create == nil {
		return id, Outputs{}, err
	}
	out, err := run(ctx, *a.Create, Outputs{})
	return id, out, err
}

// update runs the update command, or the create command if there is none. Nothing runs in a preview.
func (a Args) update(ctx context.Context, before Outputs, dryRun bool, run runner) (Outputs, error) {
	line := a.Update
	if line == nil {
		line = a.Create
	}
	if dryRun || line == nil {
		return before, nil
	}
	return run(ctx, *line, before)
}

// delete runs the delete command that is stored in the state, if there is one.
func (a Args) delete(ctx context.Context, before Outputs, run runner) error {
	if a.Delete == nil {
		return nil
	}
	_, err := run(ctx, *a.Delete, before)
	return err
}
