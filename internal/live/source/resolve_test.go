package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// shop is a cluster whose namespace "shop" has two proxies and a pod that is skipped.
type shop struct{}

func (shop) Proxies(_ context.Context, address string, template Client) ([]*Client, diag.Notes, error) {
	pods := map[string][]string{"k8s://shop": {"web-1", "web-2"}, "k8s://shop/web-2": {"web-2"}}[address]
	if pods == nil {
		return nil, nil, errors.New(address + ": no pods found")
	}
	var clients []*Client
	for _, pod := range pods {
		c := template
		c.Name = "k8s://shop/" + pod
		c.Dial.Target = c.Name
		clients = append(clients, &c)
	}
	if len(pods) == 1 {
		return clients, nil, nil
	}
	return clients, diag.Notes{{Text: "skipped db"}}, nil
}

func (shop) Objects(context.Context, string) ([]byte, diag.Notes, error) {
	return []byte("all objects"), nil, nil
}

func (shop) EndpointSlices(context.Context, string) ([]byte, error) { return []byte("slices"), nil }

func describeSource(t *testing.T, s *Source) string {
	t.Helper()
	what := "path"
	switch {
	case errors.As(s.Err, new(outcome.ArgumentError)):
		what = "bad argument: " + s.Err.Error()
	case s.Err != nil:
		what = "failed: " + s.Err.Error()
	case s.Kind == Running:
		d := s.Client.Dial
		what = fmt.Sprintf("%s at %s%s %v", s.Client.Kind, d.Target, d.Path, s.Client.Names)
		if !d.Plaintext {
			what += " with TLS"
		}
	case s.Kind == ControlPlane:
		what = fmt.Sprintf("control plane at %s %v", s.Address, s.Names)
	case s.Kind != Path:
		data, _, err := s.ReadObjects(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		what = string(data)
	}
	return strings.Join(append([]string{s.Name + " = " + what}, s.Notes.Format(nil)...), "; ")
}

func TestResolve(t *testing.T) {
	t.Chdir(t.TempDir())
	tests := []struct {
		name     string
		resolver Resolver
		args     []string
		want     []string
	}{
		{
			name: "each kind",
			args: []string{"a.yaml", "-", "web:9901", "xds://cp:1/a,b", "admin://web:1/a", "csds://app:1", "k8s://shop?objects"},
			want: []string{
				"a.yaml = path",
				"- = path",
				"web:9901 = failed: web:9901: no such file or directory",
				"xds://cp:1/a,b = control plane at cp:1 [a b]",
				"admin://web:1/a = envoy at web:1 [a]",
				"csds://app:1 = grpc at app:1 []",
				"k8s://shop?objects = all objects",
			},
		},
		{
			name: "URL from a browser",
			args: []string{"https://web:1/admin/config_dump?token=secret"},
			want: []string{"https://web:1/admin/config_dump = envoy at web:1/admin [] with TLS"},
		},
		{
			name:     "bare addresses",
			resolver: Resolver{BareAddresses: true},
			args:     []string{"web:9901", "admin://web:9901", "unix:run/admin", "a.yaml"},
			want: []string{
				"admin://web:9901 = envoy at web:9901 []",
				"admin://unix:run/admin = envoy at unix:run/admin []",
				"a.yaml = path",
			},
		},
		{
			name: "overlapping pods",
			args: []string{"k8s://shop/web-2", "k8s://shop", "k8s://shop"},
			want: []string{
				"k8s://shop/web-2 = envoy at k8s://shop/web-2 []",
				"k8s://shop/web-1 = envoy at k8s://shop/web-1 []; skipped db",
			},
		},
		{
			name:     "first proxy",
			resolver: Resolver{Pods: FirstProxy},
			args:     []string{"k8s://shop"},
			want: []string{"k8s://shop = envoy at k8s://shop/web-1 []; " +
				"it has 2 proxies; reading only k8s://shop/web-1 ('edsctl status' compares them all)"},
		},
		{
			name:     "EndpointSlices",
			resolver: Resolver{Pods: EndpointSlices},
			args:     []string{"k8s://shop"},
			want:     []string{"k8s://shop = slices"},
		},
		{
			name: "a failure hides no other source",
			args: []string{"k8s://none", "admin://", "admin://web:1"},
			want: []string{
				"k8s://none = failed: k8s://none: no pods found",
				`admin:// = bad argument: admin://: value "": must be HOST:PORT, a URL or unix:PATH`,
				"admin://web:1 = envoy at web:1 []",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.resolver.Cluster = shop{}
			tt.resolver.NewClient = func(address string) (Client, error) {
				return Client{Dial: xds.Dial{Plaintext: !strings.HasPrefix(address, "https://")}}, nil
			}
			var got []string
			for _, s := range tt.resolver.Resolve(t.Context(), tt.args...) {
				got = append(got, describeSource(t, s))
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestFileNamedLikeAnAddress(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("web:9901", nil, 0o600); err != nil {
		t.Skip("the file system does not allow the name:", err)
	}
	if s := (Resolver{BareAddresses: true}).Resolve(t.Context(), "web:9901")[0]; s.Kind != Path {
		t.Errorf("got %s, want a path", describeSource(t, s))
	}
}
