package command

import (
	"context"
	"os"
	"os/exec"
	"strings"
)

// LocalArgs are the inputs of command:local:Command: a command on the machine that runs Pulumi.
type LocalArgs struct {
	Args
	Interpreter *[]string `pulumi:"interpreter,optional"`
	Dir         *string   `pulumi:"dir,optional"`
}

// run executes line with the interpreter. It inherits the plugin's environment, and its directory unless dir is set.
// Canceling ctx kills the interpreter, but not its child processes.
func (l LocalArgs) run(ctx context.Context, line string, before Outputs) (Outputs, error) {
	argv := []string{"/bin/sh", "-c"}
	if l.Interpreter != nil && len(*l.Interpreter) > 0 {
		argv = *l.Interpreter
	}
	cmd := exec.CommandContext(ctx, argv[0], append(argv[1:len(argv):len(argv)], line)...)
	if l.Dir != nil {
		cmd.Dir = *l.Dir
	}
	cmd.Env = os.Environ()
	for _, env := range []map[string]string{l.Environment, l.previous(before)} {
		for name, value := range env {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
	}
	if l.Stdin != nil && *l.Stdin != "" {
		cmd.Stdin = strings.NewReader(*l.Stdin)
	}
	out := newTranscript(ctx)
	cmd.Stdout, cmd.Stderr = out.writers(l.Logging)
	return out.finish(line, cmd.Run())
}
