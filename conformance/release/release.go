// Package release names the release of Envoy that the tests run.
package release

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// The Makefile reads the same file.
//
//go:embed envoy.txt
var envoy string

// Envoy returns the release that is tested by default.
func Envoy() string { return strings.TrimSpace(envoy) }

// Modelled returns the minor version with which edsctl predicts a release. For one that is newer than edsctl, that is the
// newest that it knows, as it would be for a user.
func Modelled(release string) (int, error) {
	var minor int
	if _, err := fmt.Sscanf(release, "1.%d", &minor); err != nil {
		return 0, fmt.Errorf("%q is not a release of Envoy 1", release)
	}
	return min(minor, envoyapi.NewestEnvoy), nil
}
