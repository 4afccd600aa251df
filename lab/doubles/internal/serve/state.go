package serve

import (
	"reflect"
	"slices"

	"github.com/pulumi/pulumi/sdk/v3/go/common/util/mapper"
	"google.golang.org/protobuf/types/known/structpb"
)

// state combines the inputs with the outputs, which are unknown if pending is set. An output is secret only if its tag
// says so: a secret input does not make it secret.
func (Resource[I, O]) state(inputs Values, out O, pending bool) (*structpb.Struct, error) {
	state, err := mapper.New(nil).Encode(out)
	if err != nil {
		return nil, err
	}
	for name, f := range fields(reflect.TypeFor[O]()) {
		if pending {
			state[name] = unknown{}
		}
		if f.secret {
			state[name] = conceal(state[name])
		}
	}
	for name, f := range fields(reflect.TypeFor[I]()) {
		switch v := inputs[name]; {
		case !pending || !becomesUnknown(v, f.typ):
			state[name] = v
		case containsSecret(v):
			state[name] = conceal(unknown{})
		default:
			state[name] = unknown{}
		}
	}
	return toWire(state)
}

// outputsMayChange reports whether an input is unknown, changed or removed. As in the original, an added input does
// not count, so the preview shows the old outputs although the update runs.
func (r Resource[I, O]) outputsMayChange(state, inputs Values) bool {
	for name := range fields(reflect.TypeFor[I]()) {
		relevant := r.OutputsDependOn == nil || slices.Contains(r.OutputsDependOn, name)
		changed := state[name] != nil && !reflect.DeepEqual(state[name], inputs[name])
		if relevant && (changed || isUnknown(inputs[name])) {
			return true
		}
	}
	return false
}

// becomesUnknown reports whether an unknown part of v makes all of v unknown in the previewed state. The original
// keeps the known parts only if each unknown part is a plain string or has no declared type.
func becomesUnknown(v any, t reflect.Type) bool {
	if isUnknown(v) {
		return t.Kind() != reflect.Interface && (isSecret(v) || t.Kind() != reflect.String)
	}
	switch v := reveal(v).(type) {
	case []any:
		return slices.ContainsFunc(v, func(element any) bool { return becomesUnknown(element, elementType(t, "")) })
	case Values:
		for key, element := range v {
			if becomesUnknown(element, elementType(t, key)) {
				return true
			}
		}
	}
	return false
}
