package tls

import (
	"context"
	"crypto/x509"
	"errors"
)

// SelfSignedCertArgs are the inputs of tls:index/selfSignedCert:SelfSignedCert. The cluster's CAs use this type.
type SelfSignedCertArgs struct {
	Identity
	Terms
	SetAuthorityKeyID *bool `pulumi:"setAuthorityKeyId,optional" default:"false"`
}

type SelfSignedCertOutputs struct {
	Issued
	KeyAlgorithm string `pulumi:"keyAlgorithm"`
}

// create signs the certificate with its own key.
func (in SelfSignedCertArgs) create(
	_ context.Context, _ string, preview bool,
) (id string, out SelfSignedCertOutputs, err error) {
	if preview {
		return id, out, nil
	}
	key, algorithm, err := parseKey("privateKeyPem", in.PrivateKeyPem)
	if err != nil {
		return id, out, err
	}
	template := &x509.Certificate{Subject: in.name(), DNSNames: in.DNSNames}
	if template.IPAddresses, err = in.addresses(); err != nil {
		return id, out, err
	}
	if template.URIs, err = in.locators(); err != nil {
		return id, out, err
	}
	if value(in.SetAuthorityKeyID) {
		if !value(in.IsCACertificate) && !value(in.SetSubjectKeyID) {
			return id, out, errors.New("setAuthorityKeyId is set on a certificate with no subject key id: set setSubjectKeyId")
		}
		if template.AuthorityKeyId, err = subjectKeyID(key.Public()); err != nil {
			return id, out, err
		}
	}
	out.KeyAlgorithm = algorithm
	out.Issued, id, err = in.issue(template, nil, key.Public(), key)
	return id, out, err
}
