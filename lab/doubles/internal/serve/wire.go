package serve

import (
	"errors"
	"slices"

	"github.com/pulumi/pulumi/sdk/v3/go/common/resource/sig"
	"google.golang.org/protobuf/types/known/structpb"
)

const unknownString = "04da6b54-80e4-46f7-96ec-b56ff0331ba9"

// The protocol has one marker for each type of unknown value. Pulumi accepts unknownString for every type.
var unknownMarkers = []string{
	unknownString,
	"1c4a061d-8072-4f0a-a4cb-0ff528b18fe7", // bool
	"3eeb2bf0-c639-47a8-9e75-3b44932eb421", // number
	"6a19a0b0-7e62-4c92-b797-7f8e31da9cc2", // array
	"030794c1-ac77-496b-92df-f27374a8bd58", // asset
	"e48ece36-62e2-4504-bad9-02848725956a", // archive
	"dd056dcd-154b-4c76-9bd3-c8f88648b5ff", // object
}

func fromWire(properties *structpb.Struct) Values {
	return mapElements(properties.AsMap(), parseMarkers).(Values)
}

func toWire(values Values) (*structpb.Struct, error) {
	properties, err := structpb.NewStruct(mapElements(values, writeMarkers).(Values))
	if err != nil {
		// Omit the cause, because it quotes the value, which can be secret.
		return nil, errors.New("a property contains invalid UTF-8")
	}
	return properties, nil
}

func parseMarkers(_ string, v any) any {
	if text, ok := v.(string); ok && slices.Contains(unknownMarkers, text) {
		return unknown{}
	}
	v = mapElements(v, parseMarkers)
	envelope, _ := v.(Values)
	switch content := envelope["value"]; envelope[sig.Key] {
	case sig.Secret:
		return conceal(content)
	case sig.OutputValue:
		if content == nil {
			content = unknown{}
		}
		if envelope["secret"] == true {
			return conceal(content)
		}
		return content
	}
	return v
}

func writeMarkers(_ string, v any) any {
	switch {
	case isSecret(v) && isUnknown(v):
		return Values{sig.Key: sig.OutputValue, "secret": true}
	case isSecret(v):
		return Values{sig.Key: sig.Secret, "value": writeMarkers("", reveal(v))}
	case isUnknown(v):
		return unknownString
	}
	return mapElements(v, writeMarkers)
}
