package serve

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/pulumi/pulumi/sdk/v3/go/common/resource/sig"
	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
)

// DiffRequest holds a stored resource and its new inputs.
type DiffRequest struct {
	State, OldInputs, Inputs Values
	IgnoreChanges            []string
}

// Changes maps property paths, such as "environment.A" or "triggers[0]", to their changes.
type Changes map[string]*rpc.PropertyDiff

var replacing = map[rpc.PropertyDiff_Kind]rpc.PropertyDiff_Kind{
	rpc.PropertyDiff_ADD:    rpc.PropertyDiff_ADD_REPLACE,
	rpc.PropertyDiff_DELETE: rpc.PropertyDiff_DELETE_REPLACE,
	rpc.PropertyDiff_UPDATE: rpc.PropertyDiff_UPDATE_REPLACE,
}

func (r Resource[I, O]) diff(req DiffRequest) (Changes, error) {
	if r.Diff != nil {
		return r.Diff(req)
	}
	restoreIgnored(req.Inputs, req.State, req.IgnoreChanges)
	changes := Changes{}
	changes.compare("", req.OldInputs, req.Inputs, false)
	// As in the original, replaceOnChanges applies to the path of the input, and not to the paths of its elements.
	declared := fields(reflect.TypeFor[I]())
	for path, change := range changes {
		if declared[path].replaces || r.Update == nil {
			change.Kind = replacing[change.Kind]
		}
	}
	return changes, nil
}

// restoreIgnored takes ignored top-level inputs from the state, and not from the old inputs. As in the original, an
// ignored input therefore shows as changed if the state differs from the old inputs.
func restoreIgnored(inputs, state Values, ignored []string) {
	for _, name := range ignored {
		if state[name] != nil {
			inputs[name] = state[name]
		}
	}
}

// compare records the changes at and below path. A value that only becomes secret or plain has changed.
func (c Changes) compare(path string, before, after any, inSecret bool) {
	oldList, wasList := before.([]any)
	newList, isList := after.([]any)
	switch {
	case reflect.DeepEqual(before, after):
	case before == nil:
		c.record(path, rpc.PropertyDiff_ADD)
	case after == nil:
		c.record(path, rpc.PropertyDiff_DELETE)
	case wasList && isList:
		c.compareLists(path, oldList, newList, inSecret)
	case isObject(before) && isObject(after):
		c.compareObjects(path, before.(Values), after.(Values), inSecret)
	case isSecret(before) && isSecret(after):
		// Paths inside a secret would disclose its structure.
		hidden := Changes{}
		hidden.compare(path, reveal(before), reveal(after), true)
		if len(hidden) > 0 {
			c.record(path, rpc.PropertyDiff_UPDATE)
		}
	default:
		c.record(path, rpc.PropertyDiff_UPDATE)
	}
}

func (c Changes) compareLists(path string, before, after []any, inSecret bool) {
	for i := range max(len(before), len(after)) {
		switch element := fmt.Sprintf("%s[%d]", path, i); {
		case i >= len(before):
			c.record(element, rpc.PropertyDiff_ADD)
		case i >= len(after):
			c.record(element, rpc.PropertyDiff_DELETE)
		default:
			c.compare(element, before[i], after[i], inSecret)
		}
	}
}

func (c Changes) compareObjects(path string, before, after Values, inSecret bool) {
	for key, v := range after {
		// The original overlooks a property that is both secret and unknown, unless it replaces a part of a secret.
		if isSecret(v) && isUnknown(v) && (!inSecret || before[key] == nil) {
			continue
		}
		c.compare(childPath(path, key), before[key], v, inSecret)
	}
	for key := range before {
		if after[key] == nil {
			c.record(childPath(path, key), rpc.PropertyDiff_DELETE)
		}
	}
}

func (c Changes) record(path string, kind rpc.PropertyDiff_Kind) {
	c[path] = &rpc.PropertyDiff{Kind: kind}
}

// isObject excludes assets, archives and resource references, which are maps only on the wire.
func isObject(v any) bool {
	object, ok := v.(Values)
	return ok && object[sig.Key] == nil
}

var leadingName = regexp.MustCompile(`^\w+`)

func childPath(path, key string) string {
	if leadingName.FindString(key) != key {
		return path + `["` + strings.ReplaceAll(key, `"`, `\"`) + `"]`
	}
	return strings.TrimPrefix(path+"."+key, ".")
}

func (c Changes) response() *rpc.DiffResponse {
	resp := &rpc.DiffResponse{Changes: rpc.DiffResponse_DIFF_NONE, HasDetailedDiff: true, DetailedDiff: c}
	for path, change := range c {
		name := leadingName.FindString(path)
		resp.Changes = rpc.DiffResponse_DIFF_SOME
		resp.Diffs = append(resp.Diffs, name)
		if _, inPlace := replacing[change.Kind]; !inPlace {
			resp.Replaces = append(resp.Replaces, name)
		}
	}
	slices.Sort(resp.Diffs)
	slices.Sort(resp.Replaces)
	resp.Diffs, resp.Replaces = slices.Compact(resp.Diffs), slices.Compact(resp.Replaces)
	return resp
}
