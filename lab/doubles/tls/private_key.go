package tls

import (
	"context"
	"crypto/sha1"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"

	"golang.org/x/crypto/ssh"
)

// PrivateKeyArgs are the inputs of tls:index/privateKey:PrivateKey.
type PrivateKeyArgs struct {
	Algorithm  string  `pulumi:"algorithm"`
	RSABits    *int    `pulumi:"rsaBits,optional" default:"2048"`
	ECDSACurve *string `pulumi:"ecdsaCurve,optional" default:"P224"` // a poor default, but it matches the original
}

// PrivateKeyOutputs holds the key in all encodings. The SSH fields are empty for P224, which SSH does not support.
type PrivateKeyOutputs struct {
	PrivateKeyPem              string `pulumi:"privateKeyPem" provider:"secret"`
	PrivateKeyPemPkcs8         string `pulumi:"privateKeyPemPkcs8" provider:"secret"`
	PrivateKeyOpenssh          string `pulumi:"privateKeyOpenssh" provider:"secret"`
	PublicKeyPem               string `pulumi:"publicKeyPem"`
	PublicKeyOpenssh           string `pulumi:"publicKeyOpenssh"`
	PublicKeyFingerprintMd5    string `pulumi:"publicKeyFingerprintMd5"`
	PublicKeyFingerprintSha256 string `pulumi:"publicKeyFingerprintSha256"`
}

func checkKey(c *checker) {
	c.oneOf("algorithm", algorithms...)
	c.oneOf("ecdsaCurve", curveNames...)
}

// create generates the key. The resource ID is the digest of the public key.
func (in PrivateKeyArgs) create(
	_ context.Context, _ string, preview bool,
) (id string, out PrivateKeyOutputs, err error) {
	if preview {
		return id, out, nil
	}
	key, err := generateKey(in.Algorithm, *in.RSABits, *in.ECDSACurve)
	if err != nil {
		return id, out, err
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return id, out, err
	}
	id = digest(public)
	out.PublicKeyPem = encodePEM("PUBLIC KEY", public)

	var errs [2]error
	out.PrivateKeyPem, errs[0] = encodeKey(key)
	out.PrivateKeyPemPkcs8, errs[1] = encodePKCS8(key)
	if err := errors.Join(errs[:]...); err != nil {
		return id, out, err
	}
	if in.Algorithm == "ECDSA" && *in.ECDSACurve == "P224" {
		return id, out, nil
	}
	block, err := ssh.MarshalPrivateKey(key, "")
	if err != nil {
		return id, out, err
	}
	line, err := ssh.NewPublicKey(key.Public())
	if err != nil {
		return id, out, err
	}
	out.PrivateKeyOpenssh = string(pem.EncodeToMemory(block))
	out.PublicKeyOpenssh = string(ssh.MarshalAuthorizedKey(line))
	out.PublicKeyFingerprintMd5 = ssh.FingerprintLegacyMD5(line)
	out.PublicKeyFingerprintSha256 = ssh.FingerprintSHA256(line)
	return id, out, nil
}

// digest returns the ID for a resource without a serial number. SHA-1 has no security role here.
func digest(der []byte) string {
	sum := sha1.Sum(der)
	return hex.EncodeToString(sum[:])
}
