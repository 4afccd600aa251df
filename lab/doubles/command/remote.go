package command

import (
	"context"
	"fmt"
	"strings"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// RemoteArgs are the inputs of command:remote:Command: a command on another machine, over SSH.
type RemoteArgs struct {
	Args
	Connection *Connection `pulumi:"connection" provider:"secret"`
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

	for name, value := range r.Environment {
		if err := session.Setenv(name, value); err != nil {
			serve.LogError(ctx, refusedVariable(name))
			return Outputs{}, fmt.Errorf("could not set environment variable %q: %w", name, err)
		}
	}
	// The previous output is optional, so a server that rejects these variables causes only a warning.
	for name, value := range r.previous(before) {
		if err := session.Setenv(name, value); err != nil {
			serve.LogWarning(ctx, refusedVariable(name))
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
