package connect

import (
	"cmp"
	"crypto/rand"
	"net"
	"strings"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/live/certname"
	"github.com/edsctl/edsctl/internal/live/xds"
)

func (f *Flags) defaultNodeID() string {
	if controlplane.PresetFor(f.as).UniqueNodeID {
		return "edsctl-" + strings.ToLower(rand.Text()[:10])
	}
	return "edsctl"
}

// acceptPresetCertificate lets a server behind a forwarded port present its control plane's default certificate, which is not
// valid for a loopback address.
func (f *Flags) acceptPresetCertificate(d *xds.Dial) {
	name := controlplane.PresetFor(f.as).CertificateName
	if name == "" || d.Plaintext {
		return
	}

	host := certname.TargetHost(d.Target)
	if d.Connect != nil {
		host = "localhost"
	}
	if host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return
	}

	d.DefaultNames = []string{cmp.Or(d.ServerName, certname.Host(d.Authority), host), name}
}
