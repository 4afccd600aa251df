package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// Logging selects the streams that are logged while a command runs. It does not affect the resource's outputs.
type Logging string

func (l *Logging) shows(stream Logging) bool {
	return l == nil || *l == stream || *l == "stdoutAndStderr"
}

// maxLine is the buffer size of the original's log reader. In the original, a longer line stops the reader, and the
// command blocks forever on its next write. The double returns an error instead.
const maxLine = 64 * 1024

// transcript collects a command's output for the resource's outputs and for error messages, and logs it line by line.
// Its writers are safe for concurrent use.
type transcript struct {
	show                func(line string)
	mu                  sync.Mutex
	stdout, stderr, all bytes.Buffer
	line                []byte // the incomplete last line; both streams share it, as in the original
	tooLong             bool
}

func newTranscript(ctx context.Context) *transcript {
	return &transcript{show: func(line string) { serve.LogStatus(ctx, line) }}
}

func (t *transcript) writers(logging *Logging) (stdout, stderr io.Writer) {
	return &stream{t, &t.stdout, logging.shows("stdout")}, &stream{t, &t.stderr, logging.shows("stderr")}
}

type stream struct {
	*transcript
	into  *bytes.Buffer
	shown bool
}

func (s *stream) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.into.Write(b)
	s.all.Write(b)
	if s.shown && !s.tooLong {
		s.log(b)
	}
	return len(b), nil
}

// log shows every line that b completes. The caller holds the lock.
func (t *transcript) log(b []byte) {
	t.line = append(t.line, b...)
	for {
		end := bytes.IndexByte(t.line, '\n')
		if end >= maxLine || end < 0 && len(t.line) >= maxLine {
			t.tooLong, t.line = true, nil
			return
		}
		if end < 0 {
			return
		}
		t.show(strings.TrimSuffix(string(t.line[:end]), "\r"))
		t.line = t.line[end+1:]
	}
}

// finish returns the outputs of a successful run, or an error that quotes the command and all of its output.
func (t *transcript) finish(command string, err error) (Outputs, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.line) > 0 {
		t.show(string(t.line))
	}
	switch {
	case err != nil:
		return Outputs{}, fmt.Errorf("%w: running %q:\n%s", err, command, t.all.String())
	case t.tooLong:
		return Outputs{}, fmt.Errorf("a line of %d bytes or more in the output of %q: Pulumi's provider would hang; "+
			"print shorter lines, or set logging to none", maxLine, command)
	}
	return Outputs{
		Stdout: strings.TrimSuffix(t.stdout.String(), "\n"),
		Stderr: strings.TrimSuffix(t.stderr.String(), "\n"),
	}, nil
}
