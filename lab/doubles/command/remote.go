package command

import (
	"context"
	"fmt"
	"strings"

	p "github.com/pulumi/pulumi-go-provider"
	"github.com/pulumi/pulumi-go-provider/infer"
)

// Remote is command:remote:Command: a command on another machine, over SSH.
type Remote struct{}

type RemoteArgs struct {
	Args
	Connection *Connection `pulumi:"connection" provider:"secret"`
}

type RemoteState struct {
	RemoteArgs
	Outputs
}

// Annotate sets the resource's type token.
func (r *Remote) Annotate(a infer.Annotator) { a.SetToken("remote", "Command") }

// Annotate sets the default values of the inputs.
func (r *RemoteArgs) Annotate(a infer.Annotator) { a.SetDefault(&r.AddPreviousOutputInEnv, true) }

func (*Remote) Create(
	ctx context.Context, req infer.CreateRequest[RemoteArgs],
) (infer.CreateResponse[RemoteState], error) {
	id, out, err := req.Inputs.create(ctx, req.Name, req.DryRun, req.Inputs.run)
	return infer.CreateResponse[RemoteState]{ID: id, Output: RemoteState{req.Inputs, out}}, err
}

func (*Remote) Update(
	ctx context.Context, req infer.UpdateRequest[RemoteArgs, RemoteState],
) (infer.UpdateResponse[RemoteState], error) {
	out, err := req.Inputs.update(ctx, req.State.Outputs, req.DryRun, req.Inputs.run)
	return infer.UpdateResponse[RemoteState]{Output: RemoteState{req.Inputs, out}}, err
}

// Delete runs the delete command with the inputs that are stored in the state, including the connection.
func (*Remote) Delete(ctx context.Context, req infer.DeleteRequest[RemoteState]) (infer.DeleteResponse, error) {
	return infer.DeleteResponse{}, req.State.delete(ctx, req.State.Outputs, req.State.run)
}

// run connects, executes line without a terminal, and waits until the command exits and its streams close. Canceling
// ctx stops only the connection attempts. As in the original, a command that has started keeps running.
func (r RemoteArgs) run(ctx context.Context, line string, before Outputs) (Outputs, error) {
	client, err := r.Connection.dial(ctx)
	if err != nil {
		return Outputs{}, err
	}
	defer client.Close()
	session, err := client.NewSession()
	if err != nil {
		return Outputs{}, err
	}
	defer session.Close()

	log := p.GetLogger(ctx)
	for name, value := range r.Environment {
		if err := session.Setenv(name, value); err != nil {
			log.Error(refusedVariable(name))
			return Outputs{}, fmt.Errorf("could not set environment variable %q: %w", name, err)
		}
	}
	// The previous output is optional, so a server that rejects these variables causes only a warning.
	for name, value := range r.previous(before) {
		if err := session.Setenv(name, value); err != nil {
			log.Warning(refusedVariable(name))
		}
	}
	if r.Stdin != nil && *r.Stdin != "" {
		session.Stdin = strings.NewReader(*r.Stdin)
	}
	out := newTranscript(ctx)
	session.Stdout, session.Stderr = out.writers(r.Logging)
	return out.finish(line, session.Run(line))
}

func refusedVariable(name string) string {
	return fmt.Sprintf("Unable to set '%s': the SSH server takes only the variables its AcceptEnv names. "+
		"Set it in the command itself, or send it on stdin", name)
}
