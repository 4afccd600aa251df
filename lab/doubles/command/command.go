// Package command is a test double of Pulumi's command provider. It implements command:local:Command and
// command:remote:Command. In comments, "the original" means Pulumi's provider.
package command

import (
	"context"
	"fmt"
	"math/rand/v2"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// Provider returns the provider with the local and the remote Command.
func Provider() serve.Provider {
	return serve.Provider{
		"command:local:Command":  resource[LocalArgs]("assetPaths", "archivePaths"),
		"command:remote:Command": resource[RemoteArgs]("connection.agentSocketPath", "connection.proxy.agentSocketPath"),
	}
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
	AddPreviousOutputInEnv *bool             `pulumi:"addPreviousOutputInEnv,optional" default:"true"`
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

// runner is implemented by the inputs of both commands.
type runner interface {
	shared() Args
	// run runs one command line. before is the output of the previous run.
	run(ctx context.Context, line string, before Outputs) (Outputs, error)
}

func (a Args) shared() Args { return a }

func resource[R runner](unsupported ...string) serve.Resource[R, Outputs] {
	return serve.Resource[R, Outputs]{Create: create[R], Update: update[R], Delete: remove[R], Unsupported: unsupported}
}

// create runs the create command, if there is one. Nothing runs in a preview.
func create[R runner](in R, ctx context.Context, name string, preview bool) (string, Outputs, error) {
	id := fmt.Sprintf("%s%08x", name, rand.Uint32())
	line := in.shared().Create
	if preview || line == nil {
		return id, Outputs{}, nil
	}
	out, err := in.run(ctx, *line, Outputs{})
	return id, out, err
}

// update runs the update command, or the create command if there is none. Nothing runs in a preview.
func update[R runner](in R, ctx context.Context, before Outputs, preview bool) (Outputs, error) {
	line := in.shared().Update
	if line == nil {
		line = in.shared().Create
	}
	if preview || line == nil {
		return before, nil
	}
	return in.run(ctx, *line, before)
}

// remove runs the delete command, if there is one. All inputs come from the state, including the connection.
func remove[R runner](in R, ctx context.Context, before Outputs) error {
	line := in.shared().Delete
	if line == nil {
		return nil
	}
	_, err := in.run(ctx, *line, before)
	return err
}
