// Package serve runs a test double as a Pulumi provider plugin, and rejects unsupported features with a clear error.
// In comments, "the original" means Pulumi's command provider, whose handling of the protocol this package reproduces.
package serve

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"time"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

// Both values match the original.
const (
	maxMessageBytes = 400 << 20
	probeInterval   = 5 * time.Minute
)

// Main runs provider as a plugin. After SIGINT, or when Pulumi is unreachable, it waits for running calls and returns.
func Main(name, version string, provider Provider) {
	if err := run(name, version, provider); err != nil {
		fmt.Fprintf(os.Stderr, "pulumi-resource-%s: %v\n", name, err)
		os.Exit(1)
	}
}

func run(name, version string, provider Provider) error {
	if len(os.Args) < 2 {
		return errors.New("found no arguments, expected the address of Pulumi's gRPC server")
	}
	// Pulumi may pass logging and tracing flags before its address. The doubles ignore them.
	engine, err := grpc.NewClient(os.Args[len(os.Args)-1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer engine.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	plugin := &server{name: name, version: version, provider: provider, engine: rpc.NewEngineClient(engine)}
	plugin.operations, plugin.cancelOperations = context.WithCancel(context.Background())
	service := grpc.NewServer(grpc.MaxRecvMsgSize(maxMessageBytes))
	rpc.RegisterResourceProviderServer(service, plugin)
	healthpb.RegisterHealthServer(service, health.NewServer())

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	go func() {
		watch(ctx, healthpb.NewHealthClient(engine))
		service.GracefulStop()
	}()
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	return service.Serve(listener)
}

// watch returns when ctx is canceled or Pulumi is unreachable.
func watch(ctx context.Context, engine healthpb.HealthClient) {
	for code := codes.OK; code == codes.OK || code == codes.Unimplemented; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(probeInterval):
			_, err := engine.Check(ctx, &healthpb.HealthCheckRequest{})
			code = status.Code(err)
		}
	}
}
