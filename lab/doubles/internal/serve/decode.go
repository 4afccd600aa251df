package serve

import (
	"errors"
	"reflect"

	"github.com/pulumi/pulumi/sdk/v3/go/common/util/mapper"
)

// decode fills the struct T. It fails if a property is missing, is not declared, or has the wrong type.
func decode[T any](values Values) (result T, err mapper.MappingError) {
	err = mapper.Map(concrete(values, reflect.TypeFor[T]()).(Values), &result)
	return result, err
}

func decodeState[I, O any](state Values) (I, O, error) {
	outputs, inputs := partition(state, reflect.TypeFor[O]())
	in, inErr := decode[I](inputs)
	out, outErr := decode[O](outputs)
	return in, out, errors.Join(inErr, outErr)
}

// null replaces a null list element, so that the mapper reports a wrong type instead of panicking.
type null struct{}

// concrete removes the secret markers, and replaces each unknown value with the zero value of its declared type.
func concrete(v any, t reflect.Type) any {
	switch {
	case v == nil:
		return null{}
	case isUnknown(v):
		return reflect.Zero(t).Interface()
	}
	return mapElements(reveal(v), func(key string, element any) any {
		if inner := elementType(t, key); inner.Kind() != reflect.Interface {
			return concrete(element, inner)
		}
		return Plain(element)
	})
}
