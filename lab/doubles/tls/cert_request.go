package tls

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"fmt"
)

// CertRequestArgs are the inputs of tls:index/certRequest:CertRequest.
type CertRequestArgs struct{ Identity }

type CertRequestOutputs struct {
	KeyAlgorithm   string `pulumi:"keyAlgorithm"`
	CertRequestPem string `pulumi:"certRequestPem"`
}

// create signs the request. The resource ID is the request's digest.
func (in CertRequestArgs) create(
	_ context.Context, _ string, preview bool,
) (id string, out CertRequestOutputs, err error) {
	if preview {
		return id, out, nil
	}
	key, algorithm, err := parseKey("privateKeyPem", in.PrivateKeyPem)
	if err != nil {
		return id, out, err
	}
	template := &x509.CertificateRequest{Subject: in.name(), DNSNames: in.DNSNames}
	if template.IPAddresses, err = in.addresses(); err != nil {
		return id, out, err
	}
	if template.URIs, err = in.locators(); err != nil {
		return id, out, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, key)
	if err != nil {
		return id, out, fmt.Errorf("cannot sign the certificate request: %w", err)
	}
	id = digest(der)
	out.KeyAlgorithm = algorithm
	out.CertRequestPem = encodePEM("CERTIFICATE REQUEST", der)
	return id, out, nil
}
