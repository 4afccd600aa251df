package serve

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
)

// GetSchema describes the resource types. A YAML program needs the schema to resolve type names and check properties.
func (s *server) GetSchema(context.Context, *rpc.GetSchemaRequest) (*rpc.GetSchemaResponse, error) {
	pkg := schema{Name: s.name, Version: s.version, Resources: Values{}, Types: Values{}}
	for token, resource := range s.provider {
		inputs, outputs := resource.structs()
		spec := pkg.object(inputs, outputs)
		args := pkg.object(inputs)
		spec["inputProperties"], spec["requiredInputs"] = args["properties"], args["required"]
		pkg.Resources[token] = spec
	}
	text, err := json.Marshal(pkg)
	return &rpc.GetSchemaResponse{Schema: string(text)}, err
}

type schema struct {
	Name      string `json:"name"`
	Version   string `json:"version"`
	Resources Values `json:"resources"`
	Types     Values `json:"types"`
}

// object describes an object that has the properties of all the structs.
func (s schema) object(structs ...reflect.Type) Values {
	properties, required := Values{}, []string{}
	for _, t := range structs {
		for name, f := range fields(t) {
			spec := s.typeSpec(f.typ)
			spec["secret"], spec["replaceOnChanges"] = f.secret, f.replaces
			if f.defaultValue != nil {
				spec["default"] = f.defaultValue
			}
			if !f.optional {
				required = append(required, name)
			}
			properties[name] = spec
		}
	}
	slices.Sort(required)
	return Values{"type": "object", "properties": properties, "required": required}
}

// typeSpec describes t, and adds the structs that t uses to s.Types.
func (s schema) typeSpec(t reflect.Type) Values {
	switch t.Kind() {
	case reflect.Bool:
		return Values{"type": "boolean"}
	case reflect.Int:
		return Values{"type": "integer"}
	case reflect.Float64:
		return Values{"type": "number"}
	case reflect.String:
		return Values{"type": "string"}
	case reflect.Slice:
		return Values{"type": "array", "items": s.typeSpec(t.Elem())}
	case reflect.Map:
		return Values{"type": "object", "additionalProperties": s.typeSpec(t.Elem())}
	case reflect.Struct:
		token := s.Name + ":index:" + t.Name()
		s.Types[token] = s.object(t)
		return Values{"$ref": "#/types/" + token}
	}
	return Values{"$ref": "pulumi.json#/Any"}
}
