package rewrite

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestLocateWithoutAMatch(t *testing.T) {
	s, err := selector.Parse("zone=x")
	if err != nil {
		t.Fatal(err)
	}
	f := open(t, oneEndpoint, validate.Options{})
	if _, _, err := (Selectors{s}).Locate(f.Resources); !strings.HasPrefix(fmt.Sprint(err), f.Name+": a: ") {
		t.Errorf("got %v, want an error that names the assignment", err)
	}
	if _, _, err := (Selectors{s}).Locate(nil); err != nil {
		t.Errorf("no assignments: got %v", err)
	}
}

func TestEndpointAtItsOwnPath(t *testing.T) {
	cla := build(t, "zone=a zone=a")
	path := diag.Path{}.Field("endpoints").Index(0).Field("lb_endpoints").Index(1)
	if got := addressOf(EndpointAt(cla, path)); got != "10.0.0.2:80" {
		t.Errorf("got %s", got)
	}
}
