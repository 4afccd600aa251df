package tls

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
)

// LocallySignedCertArgs are the inputs of tls:index/locallySignedCert:LocallySignedCert, which a CA signs.
type LocallySignedCertArgs struct {
	Terms
	CertRequestPem  string `pulumi:"certRequestPem"`
	CACertPem       string `pulumi:"caCertPem"`
	CAPrivateKeyPem string `pulumi:"caPrivateKeyPem" provider:"secret"`
}

type LocallySignedCertOutputs struct {
	Issued
	CAKeyAlgorithm string `pulumi:"caKeyAlgorithm"`
}

// create issues a certificate with the request's subject, names and public key, and the Terms from the inputs.
func (in LocallySignedCertArgs) create(
	_ context.Context, _ string, preview bool,
) (id string, out LocallySignedCertOutputs, err error) {
	if preview {
		return id, out, nil
	}
	request, err := parseRequest(in.CertRequestPem)
	if err != nil {
		return id, out, err
	}
	key, algorithm, err := parseKey("caPrivateKeyPem", in.CAPrivateKeyPem)
	if err != nil {
		return id, out, err
	}
	ca, err := parseCA(in.CACertPem)
	if err != nil {
		return id, out, err
	}
	template := &x509.Certificate{
		Subject:     request.Subject,
		DNSNames:    request.DNSNames,
		IPAddresses: request.IPAddresses,
		URIs:        request.URIs,
	}
	out.CAKeyAlgorithm = algorithm
	out.Issued, id, err = in.issue(template, ca, request.PublicKey, key)
	return id, out, err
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
