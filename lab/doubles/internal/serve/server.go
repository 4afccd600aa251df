package serve

import (
	"context"
	"sync/atomic"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
	"google.golang.org/protobuf/types/known/emptypb"
)

// server routes Pulumi's calls to the resource types. Like the original, it implements neither Handshake nor
// DiffConfig, so Pulumi reads the capabilities from Configure and compares provider configurations itself.
type server struct {
	rpc.UnimplementedResourceProviderServer
	name, version    string
	provider         Provider
	engine           rpc.EngineClient
	hasOldInputs     atomic.Bool
	operations       context.Context
	cancelOperations context.CancelFunc
}

func (s *server) GetPluginInfo(context.Context, *emptypb.Empty) (*rpc.PluginInfo, error) {
	return &rpc.PluginInfo{Version: s.version}, nil
}

// CheckConfig adds the same marker as the original. Stored states have the marker among the provider's inputs.
func (*server) CheckConfig(_ context.Context, req *rpc.CheckRequest) (*rpc.CheckResponse, error) {
	config := fromWire(req.News)
	config["__pulumi-go-provider-version"] = "1.2.0"
	inputs, err := toWire(config)
	return &rpc.CheckResponse{Inputs: inputs}, err
}

func (s *server) Configure(_ context.Context, req *rpc.ConfigureRequest) (*rpc.ConfigureResponse, error) {
	s.hasOldInputs.Store(req.SendsOldInputs && req.SendsOldInputsToDelete)
	return &rpc.ConfigureResponse{
		AcceptOutputs: true, AcceptResources: true, AcceptSecrets: true, SupportsPreview: true,
	}, nil
}

func (s *server) Check(_ context.Context, req *rpc.CheckRequest) (*rpc.CheckResponse, error) {
	resource, err := s.provider.lookup(req.Urn)
	if err != nil {
		return nil, err
	}
	checked, failures := resource.check(fromWire(req.News))
	resp := &rpc.CheckResponse{}
	for _, reason := range failures {
		// Leave Property empty. Otherwise Pulumi prints the property's entire value, which can include private keys.
		resp.Failures = append(resp.Failures, &rpc.CheckFailure{Reason: reason})
	}
	resp.Inputs, err = toWire(checked)
	return resp, err
}

func (s *server) Diff(_ context.Context, req *rpc.DiffRequest) (*rpc.DiffResponse, error) {
	resource, err := s.provider.lookup(req.Urn)
	if err != nil {
		return nil, err
	}
	state, oldInputs := fromWire(req.Olds), fromWire(req.OldInputs)
	if !s.hasOldInputs.Load() {
		inputs, _ := resource.structs()
		oldInputs, _ = partition(state, inputs)
	}
	changes, err := resource.diff(DiffRequest{
		State: state, OldInputs: oldInputs, Inputs: fromWire(req.News), IgnoreChanges: req.IgnoreChanges,
	})
	return changes.response(), err
}

func (s *server) Create(ctx context.Context, req *rpc.CreateRequest) (*rpc.CreateResponse, error) {
	resource, err := s.provider.lookup(req.Urn)
	if err != nil {
		return nil, err
	}
	ctx, release := s.operation(ctx, req.Urn, req.Timeout)
	defer release()
	return resource.create(ctx, req)
}

func (s *server) Update(ctx context.Context, req *rpc.UpdateRequest) (*rpc.UpdateResponse, error) {
	resource, err := s.provider.lookup(req.Urn)
	if err != nil {
		return nil, err
	}
	ctx, release := s.operation(ctx, req.Urn, req.Timeout)
	defer release()
	return resource.update(ctx, req)
}

func (s *server) Delete(ctx context.Context, req *rpc.DeleteRequest) (*emptypb.Empty, error) {
	resource, err := s.provider.lookup(req.Urn)
	if err != nil {
		return nil, err
	}
	ctx, release := s.operation(ctx, req.Urn, req.Timeout)
	defer release()
	return &emptypb.Empty{}, resource.delete(ctx, req)
}

// Read returns the stored resource, so a refresh changes nothing.
func (s *server) Read(_ context.Context, req *rpc.ReadRequest) (*rpc.ReadResponse, error) {
	// Pulumi calls Read without state only for an import. A refresh always passes the state.
	if len(req.Properties.GetFields()) == 0 {
		token, _ := splitURN(req.Urn)
		return nil, refusal("import of " + token)
	}
	_, err := s.provider.lookup(req.Urn)
	return &rpc.ReadResponse{Id: req.Id, Inputs: req.Inputs, Properties: req.Properties}, err
}

func (*server) Invoke(_ context.Context, req *rpc.InvokeRequest) (*rpc.InvokeResponse, error) {
	return nil, refusal(req.Tok)
}
