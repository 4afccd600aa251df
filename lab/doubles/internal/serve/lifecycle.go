package serve

import (
	"context"
	"fmt"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func (r Resource[I, O]) create(ctx context.Context, req *rpc.CreateRequest) (*rpc.CreateResponse, error) {
	inputs := fromWire(req.Properties)
	in, invalid := decode[I](inputs)
	if invalid != nil {
		return nil, fmt.Errorf("cannot decode the inputs: %w", invalid)
	}
	_, name := splitURN(req.Urn)
	id, out, err := r.Create(in, ctx, name, req.Preview)
	if err != nil {
		return nil, err
	}
	state, err := r.state(inputs, out, req.Preview)
	return &rpc.CreateResponse{Id: id, Properties: state}, err
}

func (r Resource[I, O]) update(ctx context.Context, req *rpc.UpdateRequest) (*rpc.UpdateResponse, error) {
	if r.Update == nil {
		return nil, status.Errorf(codes.Unimplemented, "%s cannot be updated in place", req.Urn)
	}
	oldState, inputs := fromWire(req.Olds), fromWire(req.News)
	restoreIgnored(inputs, oldState, req.IgnoreChanges)
	_, before, err := decodeState[I, O](oldState)
	if err != nil {
		return nil, err
	}
	in, invalid := decode[I](inputs)
	if invalid != nil {
		return nil, fmt.Errorf("cannot decode the inputs: %w", invalid)
	}
	out, err := r.Update(in, ctx, before, req.Preview)
	if err != nil {
		return nil, err
	}
	state, err := r.state(inputs, out, req.Preview && r.outputsMayChange(oldState, inputs))
	return &rpc.UpdateResponse{Properties: state}, err
}

func (r Resource[I, O]) delete(ctx context.Context, req *rpc.DeleteRequest) error {
	if r.Delete == nil {
		return nil
	}
	in, before, err := decodeState[I, O](fromWire(req.Properties))
	if err != nil {
		return err
	}
	return r.Delete(in, ctx, before)
}
