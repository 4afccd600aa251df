package tls

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/pulumi/pulumi-go-provider/infer"
)

// LocallySignedCert is tls:index/locallySignedCert:LocallySignedCert: a certificate that a CA signs.
type LocallySignedCert struct{}

type LocallySignedCertArgs struct {
	Terms
	CertRequestPem  string `pulumi:"certRequestPem"`
	CACertPem       string `pulumi:"caCertPem"`
	CAPrivateKeyPem string `pulumi:"caPrivateKeyPem" provider:"secret"`
}

type LocallySignedCertState struct {
	LocallySignedCertArgs
	Issued
	CAKeyAlgorithm string `pulumi:"caKeyAlgorithm"`
}

// Annotate sets the resource's type token.
func (r *LocallySignedCert) Annotate(a infer.Annotator) {
	a.SetToken("index/locallySignedCert", "LocallySignedCert")
}

// Annotate sets the default values of the inputs.
func (r *LocallySignedCertArgs) Annotate(a infer.Annotator) { r.defaults(a) }

// WireDependencies keeps the certificate known in a preview when earlyRenewalHours changes.
func (*LocallySignedCert) WireDependencies(
	f infer.FieldSelector, in *LocallySignedCertArgs, out *LocallySignedCertState,
) {
	f.OutputField(out).DependsOn(f.InputField(&in.CAPrivateKeyPem).Computed())
}

func (*LocallySignedCert) Check(
	ctx context.Context, req infer.CheckRequest,
) (infer.CheckResponse[LocallySignedCertArgs], error) {
	return check[LocallySignedCertArgs](ctx, req, checkTerms)
}

// Create issues a certificate with the request's subject, names and public key, and the Terms from the inputs.
func (*LocallySignedCert) Create(
	_ context.Context, req infer.CreateRequest[LocallySignedCertArgs],
) (resp infer.CreateResponse[LocallySignedCertState], err error) {
	in, out := req.Inputs, &resp.Output
	out.LocallySignedCertArgs = in
	if req.DryRun {
		return resp, nil
	}
	request, err := parseRequest(in.CertRequestPem)
	if err != nil {
		return resp, err
	}
	key, algorithm, err := parseKey("caPrivateKeyPem", in.CAPrivateKeyPem)
	if err != nil {
		return resp, err
	}
	ca, err := parseCA(in.CACertPem)
	if err != nil {
		return resp, err
	}
	template := &x509.Certificate{
		Subject:     request.Subject,
		DNSNames:    request.DNSNames,
		IPAddresses: request.IPAddresses,
		URIs:        request.URIs,
	}
	out.CAKeyAlgorithm = algorithm
	out.Issued, resp.ID, err = in.issue(template, ca, request.PublicKey, key)
	return resp, err
}

// Update stores a new earlyRenewalHours. Changing any other input replaces the resource.
func (*LocallySignedCert) Update(
	_ context.Context, req infer.UpdateRequest[LocallySignedCertArgs, LocallySignedCertState],
) (infer.UpdateResponse[LocallySignedCertState], error) {
	out := req.State
	out.LocallySignedCertArgs = req.Inputs
	return infer.UpdateResponse[LocallySignedCertState]{Output: out}, nil
}

// parseRequest also verifies the request's signature, which the original does not.
func parseRequest(text string) (*x509.CertificateRequest, error) {
	der, err := decodePEM("certRequestPem", text, "CERTIFICATE REQUEST")
	if err != nil {
		return nil, err
	}
	request, err := x509.ParseCertificateRequest(der)
	if err == nil {
		err = request.CheckSignature()
	}
	if err != nil {
		return nil, fmt.Errorf("certRequestPem: %w", err)
	}
	return request, nil
}

// parseCA rejects a certificate that is not a CA, because no client would accept its signatures. The original only
// warns.
func parseCA(text string) (*x509.Certificate, error) {
	der, err := decodePEM("caCertPem", text, "CERTIFICATE")
	if err != nil {
		return nil, err
	}
	ca, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("caCertPem: %w", err)
	}
	if !ca.IsCA {
		return nil, errors.New("caCertPem is not the certificate of a CA, expected a certificate with isCaCertificate set")
	}
	return ca, nil
}
