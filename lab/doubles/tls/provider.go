// Package tls is a test double of Pulumi's tls provider. It implements private keys, certificate requests and
// certificates. In comments, "the original" means Pulumi's provider.
package tls

import (
	"context"
	"fmt"
	"reflect"
	"time"

	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"

	"kubeadm-ha/lab/doubles/internal/serve"
)

// Provider returns the provider with its four resource types.
func Provider() serve.Provider {
	unsupported := []string{"privateKeyPemWo", "privateKeyPemWoVersion", "subject.emailAddress"}
	return serve.Provider{
		"tls:index/privateKey:PrivateKey": serve.Resource[PrivateKeyArgs, PrivateKeyOutputs]{
			Create:   PrivateKeyArgs.create,
			Diff:     diff,
			Validate: validator(checkKey),
		},
		"tls:index/certRequest:CertRequest": serve.Resource[CertRequestArgs, CertRequestOutputs]{
			Create:           CertRequestArgs.create,
			Diff:             diff,
			Unsupported:      unsupported,
			KeepUnknownLists: true,
		},
		"tls:index/selfSignedCert:SelfSignedCert": serve.Resource[SelfSignedCertArgs, SelfSignedCertOutputs]{
			Create:           SelfSignedCertArgs.create,
			Diff:             diff,
			Update:           keepCertificate[SelfSignedCertArgs, SelfSignedCertOutputs],
			Validate:         validator(checkTerms),
			Unsupported:      unsupported,
			OutputsDependOn:  []string{"privateKeyPem"},
			KeepUnknownLists: true,
		},
		"tls:index/locallySignedCert:LocallySignedCert": serve.Resource[LocallySignedCertArgs, LocallySignedCertOutputs]{
			Create:           LocallySignedCertArgs.create,
			Diff:             diff,
			Update:           keepCertificate[LocallySignedCertArgs, LocallySignedCertOutputs],
			Validate:         validator(checkTerms),
			Unsupported:      []string{"caPrivateKeyPemWo", "caPrivateKeyPemWoVersion"},
			OutputsDependOn:  []string{"caPrivateKeyPem"},
			KeepUnknownLists: true,
		},
	}
}

// keepCertificate is the update for a new earlyRenewalHours. Changing any other input replaces the resource.
func keepCertificate[I, O any](_ I, _ context.Context, before O, _ bool) (O, error) {
	return before, nil
}

// diff applies to all resource types. Changing any input except earlyRenewalHours replaces the resource. A certificate
// is also replaced when it enters its renewal window, based on the new earlyRenewalHours.
func diff(req serve.DiffRequest) (serve.Changes, error) {
	changes := serve.Changes{}
	for name := range inputNames(req) {
		before, had := req.OldInputs[name]
		after, has := req.Inputs[name]
		// Making an input secret must not replace a key.
		if reflect.DeepEqual(serve.Plain(before), serve.Plain(after)) {
			continue
		}
		changes[name] = &rpc.PropertyDiff{Kind: kind(name, had, has), InputDiff: true}
	}
	due, err := renewalDue(req.State, req.Inputs)
	if err != nil {
		return nil, err
	}
	if due {
		changes["readyForRenewal"] = &rpc.PropertyDiff{Kind: rpc.PropertyDiff_UPDATE_REPLACE}
	}
	return changes, nil
}

func inputNames(req serve.DiffRequest) map[string]bool {
	names := map[string]bool{}
	for _, inputs := range []serve.Values{req.OldInputs, req.Inputs} {
		for name := range inputs {
			names[name] = true
		}
	}
	for _, name := range append(req.IgnoreChanges, "__defaults", "__internal", "version") {
		delete(names, name)
	}
	return names
}

func kind(name string, had, has bool) rpc.PropertyDiff_Kind {
	switch {
	case name == "earlyRenewalHours":
		return rpc.PropertyDiff_UPDATE
	case !had:
		return rpc.PropertyDiff_ADD_REPLACE
	case !has:
		return rpc.PropertyDiff_DELETE_REPLACE
	}
	return rpc.PropertyDiff_UPDATE_REPLACE
}

// renewalDue reports whether the certificate in state has expired, or expires within the earlyRenewalHours in inputs.
func renewalDue(state, inputs serve.Values) (bool, error) {
	end, ok := serve.Plain(state["validityEndTime"]).(string)
	if !ok {
		return false, nil
	}
	at, err := time.Parse(time.RFC3339, end)
	if err != nil {
		return false, fmt.Errorf("validityEndTime in the state is not an RFC 3339 time: %w", err)
	}
	if hours, ok := serve.Plain(inputs["earlyRenewalHours"]).(float64); ok {
		at = at.Add(-time.Duration(hours) * time.Hour)
	}
	return !time.Now().Before(at), nil
}
