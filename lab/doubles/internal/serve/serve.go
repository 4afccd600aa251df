// Package serve runs a test double as a Pulumi provider plugin, and rejects unsupported features with a clear error.
package serve

import (
	"context"
	"fmt"
	"os"
	"strings"

	p "github.com/pulumi/pulumi-go-provider"
	"github.com/pulumi/pulumi-go-provider/infer"
	"github.com/pulumi/pulumi/sdk/v3/go/common/tokens"
	"github.com/pulumi/pulumi/sdk/v3/go/property"
)

// Unserved lists, for each resource type, the inputs of the original provider that the double does not support. A name
// can be a nested path, such as "connection.proxy".
type Unserved map[tokens.Type][]string

func (u Unserved) failures(req p.CheckRequest) (failures []p.CheckFailure) {
	for _, path := range u[req.Urn.Type()] {
		if isSet(property.New(req.Inputs), strings.Split(path, ".")) {
			reason := fmt.Sprintf("%v: remove the input, or use Pulumi's provider", refusal(path))
			failures = append(failures, p.CheckFailure{Reason: reason})
		}
	}
	return failures
}

// Provider implements resources. It rejects other resource types, functions, imports and unserved inputs with an error
// that names them.
func Provider(resources []infer.InferredResource, unserved Unserved) p.Provider {
	served := infer.Wrap(refusing(), infer.Options{Resources: resources})

	check := served.Check
	served.Check = func(ctx context.Context, req p.CheckRequest) (p.CheckResponse, error) {
		if failures := unserved.failures(req); len(failures) > 0 {
			return p.CheckResponse{Failures: failures}, nil
		}
		resp, err := check(ctx, req)
		// Name the property only in the reason. Otherwise Pulumi prints its entire value, which can include private
		// keys.
		for i, f := range resp.Failures {
			resp.Failures[i] = p.CheckFailure{Reason: fmt.Sprintf("%s: %s", f.Property, f.Reason)}
		}
		return resp, err
	}

	read := served.Read
	served.Read = func(ctx context.Context, req p.ReadRequest) (p.ReadResponse, error) {
		// Pulumi calls Read without state only for an import. A refresh always passes the state.
		if req.Properties.Len() == 0 {
			return p.ReadResponse{}, refusal("import of " + string(req.Urn.Type()))
		}
		return read(ctx, req)
	}
	return served
}

// Main runs provider as a plugin with the given name and version. It returns when Pulumi shuts the plugin down.
func Main(name, version string, provider p.Provider) {
	if err := p.RunProvider(context.Background(), name, version, provider); err != nil {
		fmt.Fprintf(os.Stderr, "pulumi-resource-%s: %v\n", name, err)
		os.Exit(1)
	}
}

// refusing is the fallback provider for all unknown type tokens. It needs no Create or Update, because Pulumi calls
// Check first.
func refusing() p.Provider {
	return p.Provider{
		Check: func(_ context.Context, req p.CheckRequest) (p.CheckResponse, error) {
			return p.CheckResponse{}, refusal(string(req.Urn.Type()))
		},
		Read: func(_ context.Context, req p.ReadRequest) (p.ReadResponse, error) {
			return p.ReadResponse{}, refusal(string(req.Urn.Type()))
		},
		Delete: func(_ context.Context, req p.DeleteRequest) error {
			return refusal(string(req.Urn.Type()))
		},
		Invoke: func(_ context.Context, req p.InvokeRequest) (p.InvokeResponse, error) {
			return p.InvokeResponse{}, refusal(string(req.Token))
		},
	}
}

func refusal(what string) error {
	return fmt.Errorf("the lab's test double does not support %s", what)
}

func isSet(v property.Value, path []string) bool {
	if len(path) == 0 {
		return !v.IsNull()
	}
	return v.IsMap() && isSet(v.AsMap().Get(path[0]), path[1:])
}
