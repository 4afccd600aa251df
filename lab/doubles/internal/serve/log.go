package serve

import (
	"context"
	"fmt"
	"os"
	"strings"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
)

// LogStatus logs a message for the operation's resource. Pulumi shows it only until the next message arrives.
func LogStatus(ctx context.Context, message string) { log(ctx, rpc.LogSeverity_INFO, message) }

// LogWarning adds a warning to the diagnostics of the operation's resource.
func LogWarning(ctx context.Context, message string) { log(ctx, rpc.LogSeverity_WARNING, message) }

// LogError adds an error to the diagnostics of the operation's resource.
func LogError(ctx context.Context, message string) { log(ctx, rpc.LogSeverity_ERROR, message) }

type logKey struct{}

type logTarget struct {
	engine rpc.EngineClient
	urn    string
}

func withLog(ctx context.Context, engine rpc.EngineClient, urn string) context.Context {
	return context.WithValue(ctx, logKey{}, logTarget{engine, urn})
}

// log falls back to stderr if the operation is canceled or Pulumi is unreachable, as the original does.
func log(ctx context.Context, severity rpc.LogSeverity, message string) {
	target := ctx.Value(logKey{}).(logTarget)
	_, err := target.engine.Log(ctx, &rpc.LogRequest{
		Urn:       target.urn,
		Severity:  severity,
		Ephemeral: severity == rpc.LogSeverity_INFO,
		Message:   strings.ToValidUTF8(message, "\uFFFD"),
	})
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s %s (cannot log for %s: %v)\n", severity, message, target.urn, err)
	}
}
