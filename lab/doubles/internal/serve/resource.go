package serve

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
)

// Provider maps each type token to a Resource.
type Provider map[string]resourceType

// Resource defines a resource type. I is the struct of its inputs, and O is the struct of the outputs that it adds.
// The state holds both. See field for the struct tags. Only Create is required.
type Resource[I, O any] struct {
	// Create and Update also run in a preview, where an unknown input has its zero value.
	Create func(in I, ctx context.Context, name string, preview bool) (id string, out O, err error)
	Update func(in I, ctx context.Context, before O, preview bool) (O, error)
	// Delete receives the inputs that are stored in the state.
	Delete func(in I, ctx context.Context, before O) error

	// Validate returns the reasons why the inputs are invalid, other than their types.
	Validate func(inputs Values) []string
	// Diff replaces the original's comparison of the old and new inputs.
	Diff func(DiffRequest) (Changes, error)

	// Unsupported lists the inputs that the double rejects. A name can be a nested path, such as "connection.proxy".
	Unsupported []string
	// OutputsDependOn lists the inputs whose change makes the outputs unknown in a preview. The default is all inputs.
	OutputsDependOn []string
	// KeepUnknownLists stops Check from dropping an input that is an unknown list, which the original does.
	KeepUnknownLists bool
}

// resourceType is a Resource without its type parameters.
type resourceType interface {
	structs() (inputs, outputs reflect.Type)
	check(inputs Values) (checked Values, failures []string)
	diff(DiffRequest) (Changes, error)
	create(context.Context, *rpc.CreateRequest) (*rpc.CreateResponse, error)
	update(context.Context, *rpc.UpdateRequest) (*rpc.UpdateResponse, error)
	delete(context.Context, *rpc.DeleteRequest) error
}

func (Resource[I, O]) structs() (inputs, outputs reflect.Type) {
	return reflect.TypeFor[I](), reflect.TypeFor[O]()
}

func (p Provider) lookup(urn string) (resourceType, error) {
	token, _ := splitURN(urn)
	if resource, ok := p[token]; ok {
		return resource, nil
	}
	return nil, refusal(token)
}

// splitURN parses urn:pulumi:STACK::PROJECT::PARENT$TOKEN::NAME.
func splitURN(urn string) (token, name string) {
	parts := strings.SplitN(urn, "::", 4)
	if len(parts) < 4 {
		return urn, ""
	}
	return parts[2][strings.LastIndex(parts[2], "$")+1:], parts[3]
}

func refusal(what string) error {
	return fmt.Errorf("the lab's test double does not support %s", what)
}
