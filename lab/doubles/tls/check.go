package tls

import (
	"fmt"
	"slices"
	"strings"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// checker collects validation failures. It reads the raw inputs, so a value that is unknown in a preview passes.
type checker struct {
	inputs   serve.Values
	failures []string
}

func validator(rules func(*checker)) func(serve.Values) []string {
	return func(inputs serve.Values) []string {
		c := &checker{inputs: inputs}
		rules(c)
		return c.failures
	}
}

func (c *checker) fail(name, found, expected string) {
	c.failures = append(c.failures, fmt.Sprintf("%s: %s is %s, expected %s", name, name, found, expected))
}

// oneOf checks that the string, or each string in the list, is an allowed value.
func (c *checker) oneOf(name string, allowed ...string) {
	v := serve.Plain(c.inputs[name])
	elements, isList := v.([]any)
	if !isList {
		elements = []any{v}
	}
	for _, e := range elements {
		if text, ok := e.(string); ok && !slices.Contains(allowed, text) {
			c.fail(name, fmt.Sprintf("%q", text), "one of "+strings.Join(allowed, ", "))
		}
	}
}

func (c *checker) atLeast(name string, bound float64) {
	if number, ok := serve.Plain(c.inputs[name]).(float64); ok && number < bound {
		c.fail(name, fmt.Sprint(number), fmt.Sprintf("at least %v", bound))
	}
}
