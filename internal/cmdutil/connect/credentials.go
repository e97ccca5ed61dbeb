package connect

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// credentialReader reads certificates, keys and tokens. Those of a bootstrap often exist only where the proxy runs, so their
// errors name the flags that replace them.
func (f *Flags) credentialReader(b *xds.Bootstrap) func(ctx context.Context, name string) ([]byte, error) {
	files := flagset.NewFlagFiles(flagset.MaxCredentials)
	given := []string{f.caCert, f.cert, f.key, f.tokenFile}

	return func(ctx context.Context, name string) ([]byte, error) {
		const advice = "this path is from the bootstrap; give a local copy with "
		switch data, err := files.Read(ctx, name); {
		case err == nil, slices.Contains(given, name):
			return data, err
		case name == b.TokenFile:
			return nil, hint.With(err, advice+"--bearer-token-file")
		default:
			return nil, hint.With(err, advice+"--cacert, or with --cert and --key")
		}
	}
}
