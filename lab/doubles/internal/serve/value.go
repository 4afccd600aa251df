package serve

import "slices"

// Values are a resource's properties. A value is JSON data, in which any part can be secret or unknown.
type Values = map[string]any

// secret wraps a value, but never another secret directly.
type secret struct{ value any }

// unknown is a value that is not available in a preview.
type unknown struct{}

func conceal(v any) any { return secret{reveal(v)} }

// reveal removes the secret marker from v, but not from its elements.
func reveal(v any) any {
	if s, ok := v.(secret); ok {
		return s.value
	}
	return v
}

func isSecret(v any) bool {
	_, ok := v.(secret)
	return ok
}

func isUnknown(v any) bool { return reveal(v) == unknown{} }

func containsSecret(v any) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, containsSecret)
	case Values:
		for _, element := range v {
			if containsSecret(element) {
				return true
			}
		}
	}
	return isSecret(v)
}

// Plain returns v without secret markers at any depth.
func Plain(v any) any {
	return mapElements(reveal(v), func(_ string, element any) any { return Plain(element) })
}

// mapElements copies a list or a map with f applied to each element, and returns other values unchanged. The key of a
// list element is empty. It omits null entries from a map, because a null property is the same as a missing property.
func mapElements(v any, f func(key string, element any) any) any {
	switch v := v.(type) {
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = f("", element)
		}
		return list
	case Values:
		entries := Values{}
		for key, element := range v {
			if mapped := f(key, element); mapped != nil {
				entries[key] = mapped
			}
		}
		return entries
	}
	return v
}
