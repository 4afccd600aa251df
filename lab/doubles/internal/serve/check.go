package serve

import (
	"fmt"
	"math"
	"reflect"
	"strings"

	"github.com/pulumi/pulumi/sdk/v3/go/common/util/mapper"
)

func (r Resource[I, O]) check(inputs Values) (checked Values, failures []string) {
	for _, path := range r.Unsupported {
		if isSet(inputs, path) {
			failures = append(failures, fmt.Sprintf("%v: remove the input, or use Pulumi's provider", refusal(path)))
		}
	}
	if failures != nil {
		return nil, failures
	}
	if _, err := decode[I](inputs); err != nil {
		for _, failure := range err.Failures() {
			reason := failure.Error()
			if f, ok := failure.(mapper.FieldError); ok {
				reason = f.Field() + ": " + f.Reason()
			}
			failures = append(failures, reason)
		}
	}
	if r.Validate != nil {
		failures = append(failures, r.Validate(inputs)...)
	}
	return r.normalize(inputs, reflect.TypeFor[I]()).(Values), failures
}

// normalize applies the defaults and secret markers that t declares, and truncates numbers that t declares as integers.
func (r Resource[I, O]) normalize(v any, t reflect.Type) any {
	if isUnknown(v) && t == reflect.TypeFor[[]string]() && !r.KeepUnknownLists {
		return nil
	}
	if isSecret(v) {
		return conceal(r.normalize(reveal(v), t))
	}
	if number, ok := v.(float64); ok && t.Kind() == reflect.Int {
		return math.Trunc(number)
	}
	v = mapElements(v, func(key string, element any) any { return r.normalize(element, elementType(t, key)) })
	if object, ok := v.(Values); ok {
		for name, f := range fields(t) {
			if object[name] == nil && f.defaultValue != nil {
				object[name] = f.defaultValue
			}
			if object[name] != nil && f.secret {
				object[name] = conceal(object[name])
			}
		}
	}
	return v
}

func isSet(v any, path string) bool {
	for name := range strings.SplitSeq(path, ".") {
		object, _ := v.(Values)
		v = reveal(object[name])
	}
	return v != nil
}
