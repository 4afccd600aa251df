package serve

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// field describes a property. It is read from these struct tags:
//
//	pulumi:"NAME" or pulumi:"NAME,optional"
//	provider:"secret" or provider:"replaceOnChanges"
//	default:"VALUE"
type field struct {
	typ                        reflect.Type // never a pointer
	optional, secret, replaces bool
	defaultValue               any
}

// fields returns the properties of t by name, including those of embedded structs. It is empty unless t is a struct.
func fields(t reflect.Type) map[string]field {
	if t.Kind() != reflect.Struct {
		return nil
	}
	all := map[string]field{}
	for _, member := range reflect.VisibleFields(t) {
		name, optional := strings.CutSuffix(member.Tag.Get("pulumi"), ",optional")
		if name == "" {
			continue
		}
		flag := member.Tag.Get("provider")
		f := field{typ: member.Type, optional: optional, secret: flag == "secret", replaces: flag == "replaceOnChanges"}
		if f.typ.Kind() == reflect.Pointer {
			f.typ = f.typ.Elem()
		}
		if text, ok := member.Tag.Lookup("default"); ok {
			if f.typ.Kind() == reflect.String {
				f.defaultValue = text
			} else if err := json.Unmarshal([]byte(text), &f.defaultValue); err != nil {
				panic(fmt.Sprintf("invalid default of %s.%s: %v", t, member.Name, err))
			}
		}
		all[name] = f
	}
	return all
}

// elementType returns the type that t declares for its element at key, or the type any if t declares no such element.
func elementType(t reflect.Type, key string) reflect.Type {
	if t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		return t.Elem()
	}
	if f, ok := fields(t)[key]; ok {
		return f.typ
	}
	return reflect.TypeFor[any]()
}

// partition separates the properties that the struct t declares from the others.
func partition(values Values, t reflect.Type) (declared, others Values) {
	declared, others = Values{}, Values{}
	all := fields(t)
	for name, v := range values {
		if _, ok := all[name]; ok {
			declared[name] = v
		} else {
			others[name] = v
		}
	}
	return declared, others
}
