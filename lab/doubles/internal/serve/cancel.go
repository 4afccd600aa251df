package serve

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"
)

// Cancel cancels the running operations and all later operations.
func (s *server) Cancel(context.Context, *emptypb.Empty) (*emptypb.Empty, error) {
	s.cancelOperations()
	return &emptypb.Empty{}, nil
}

// operation returns the context of a create, update or delete. The context is canceled by Cancel, when Pulumi abandons
// the call, or after timeout seconds. A timeout of 0 means no limit.
func (s *server) operation(call context.Context, urn string, timeout float64) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(withLog(s.operations, s.engine, urn))
	// gRPC cancels call when the handler returns, so this function always runs.
	context.AfterFunc(call, cancel)
	if timeout == 0 {
		return ctx, cancel
	}
	return context.WithTimeout(ctx, time.Duration(timeout)*time.Second)
}
