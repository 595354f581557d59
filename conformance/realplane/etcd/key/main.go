// Command key makes what the real servers need to be trusted.
//
//	key                       prints a new RSA key in PEM, with which kube-apiserver signs service account tokens
//	key front-proxy FOLDER    writes ca.crt, client.crt and client.key, with which kube-apiserver calls aggregated API servers
package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"log"
	"math/big"
	"os"
	"path/filepath"
	"time"
)

const (
	bits = 2048
	// Longer than any run.
	valid = 30 * 24 * time.Hour
	// Clocks of one host differ by less.
	slack = time.Hour
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) == 0:
		err = printKey()
	case len(args) == 2 && args[0] == "front-proxy":
		err = writeFrontProxy(args[1])
	default:
		err = fmt.Errorf("usage: key [front-proxy FOLDER]")
	}
	if err != nil {
		log.Fatal(err)
	}
}

func printKey() error {
	key, err := rsa.GenerateKey(rand.Reader, bits)
	if err != nil {
		return err
	}
	return pem.Encode(os.Stdout, keyBlock(key))
}

func keyBlock(key *rsa.PrivateKey) *pem.Block {
	return &pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}
}

func writeFrontProxy(folder string) error {
	ca, caKey, err := certificate("front-proxy-ca", nil, nil)
	if err != nil {
		return err
	}
	client, clientKey, err := certificate("front-proxy-client", ca, caKey)
	if err != nil {
		return err
	}
	files := map[string]*pem.Block{
		"ca.crt":     {Type: "CERTIFICATE", Bytes: ca.Raw},
		"client.crt": {Type: "CERTIFICATE", Bytes: client.Raw},
		"client.key": keyBlock(clientKey),
	}
	for name, block := range files {
		if err := os.WriteFile(filepath.Join(folder, name), pem.EncodeToMemory(block), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// certificate makes an authority, or a client's certificate that issuer signs.
func certificate(name string, issuer *x509.Certificate, issuerKey *rsa.PrivateKey) (*x509.Certificate, *rsa.PrivateKey, error) {
	key, err := rsa.GenerateKey(rand.Reader, bits)
	if err != nil {
		return nil, nil, err
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{
		SerialNumber:          serial,
		Subject:               pkix.Name{CommonName: name},
		NotBefore:             time.Now().Add(-slack),
		NotAfter:              time.Now().Add(valid),
		BasicConstraintsValid: true,
	}
	if issuer == nil {
		template.IsCA, template.KeyUsage = true, x509.KeyUsageCertSign
		issuer, issuerKey = template, key
	} else {
		template.KeyUsage = x509.KeyUsageDigitalSignature
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer, &key.PublicKey, issuerKey)
	if err != nil {
		return nil, nil, err
	}
	made, err := x509.ParseCertificate(der)
	return made, key, err
}
