package simulate

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// EnvoyAddress is the text by which Envoy knows an address, which is also what hash policies hash: "10.0.0.1:80",
// "[2001:db8::1]:443", "/run/s.sock", "@abstract" or "envoy://listener/endpoint".
func EnvoyAddress(a *corev3.Address) string { return canonical.Address(a) }

// LocalityID names a locality.
type LocalityID struct {
	Region  string `json:"region"`
	Zone    string `json:"zone"`
	SubZone string `json:"sub_zone"`
}

// LocalityOf returns the ID of a locality. That of nil is the empty locality.
func LocalityOf(l *corev3.Locality) LocalityID {
	return LocalityID{Region: l.GetRegion(), Zone: l.GetZone(), SubZone: l.GetSubZone()}
}

// Message returns the locality as a message of Envoy's API.
func (l LocalityID) Message() *corev3.Locality {
	return &corev3.Locality{Region: l.Region, Zone: l.Zone, SubZone: l.SubZone}
}

// String is region/zone/sub_zone as far as it goes, "-" for the empty locality.
func (l LocalityID) String() string { return phrase.Locality(l.Region, l.Zone, l.SubZone) }
