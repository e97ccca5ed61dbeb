package certname

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"math/big"
	"slices"
)

const subjectAltNameOID = "2.5.29.17"

// otherNames returns the certificate's otherName entries of one type (RFC 5280, 4.2.1.6), which crypto/x509 skips.
func otherNames(cert *x509.Certificate, oid string) (names []string) {
	i := slices.IndexFunc(cert.Extensions, func(e pkix.Extension) bool { return e.Id.String() == subjectAltNameOID })
	if i < 0 {
		return nil
	}
	var entries []asn1.RawValue
	if _, err := asn1.Unmarshal(cert.Extensions[i].Value, &entries); err != nil {
		return nil
	}

	for _, entry := range entries {
		var name struct {
			Type    asn1.ObjectIdentifier
			Wrapper asn1.RawValue `asn1:"tag:0"`
		}
		if _, err := asn1.UnmarshalWithParams(entry.FullBytes, &name, "tag:0"); err != nil || name.Type.String() != oid {
			continue
		}
		if text, err := valueText(name.Wrapper.Bytes); err == nil {
			names = append(names, text)
		}
	}
	return names
}

// valueText returns an ASN.1 value as the text that SubjectAltNameMatcher documents for its type.
func valueText(der []byte) (string, error) {
	var value asn1.RawValue
	if _, err := asn1.Unmarshal(der, &value); err != nil {
		return "", err
	}

	switch value.Tag {
	case asn1.TagBoolean:
		return textAs[bool](der)
	case asn1.TagInteger:
		return textAs[*big.Int](der)
	case asn1.TagEnum:
		return textAs[asn1.Enumerated](der)
	case asn1.TagOID:
		return textAs[asn1.ObjectIdentifier](der)
	case asn1.TagBMPString:
		return textAs[string](der)
	}
	return string(value.Bytes), nil
}

func textAs[T any](der []byte) (string, error) {
	var value T
	_, err := asn1.Unmarshal(der, &value)
	return fmt.Sprint(value), err
}
