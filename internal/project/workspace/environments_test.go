package workspace

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/rendering"
)

func TestEnvironmentsOfRenderings(t *testing.T) {
	// outputs reads words of the form [ENVIRONMENT=]SERVICE:PORT. The outputs are named 0, 1 and so on.
	outputs := func(text string) (all rendering.Outputs) {
		for i, word := range strings.Fields(text) {
			environment, service, named := strings.Cut(word, "=")
			if !named {
				environment, service = "", word
			}
			name, port, _ := strings.Cut(service, ":")
			data := fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: %s}, spec: {ports: [{port: %s}]}}", name, port)
			all = append(all, &rendering.Output{Name: fmt.Sprintf("render://%d", i), Environment: environment, Data: []byte(data)})
		}
		return all
	}
	for _, tt := range []struct{ renderings, otherSide, want string }{
		{"", "", ":"},
		{"a:1 b:1", "", ":01"},
		{"a:1 a:1", "", ":01"},
		{"a:1 a:2", "", "0:0 1:1"},
		{"a:1 a:1", "a:1 a:2", "0:0 1:1"},
		{"a:1 a:2 b:1", "", "0:02 1:12"},
		{"a:1 a:2 b:1 b:2", "", "0+2:02 1+3:13"},
		{"prod=a:1 dev=b:1 c:1", "", "prod:02 dev:12"},
		{"prod=a:1 dev=a:1 prod=a:2", "", "prod:02 dev:1"},
		{"prod=a:1 a:2", "", "prod:0 1:1"},
	} {
		var got []string
		for _, e := range openWith(t, Config{Renderings: outputs(tt.renderings), OtherRenderings: outputs(tt.otherSide)}).environments() {
			got = append(got, e.Name+":"+strings.ReplaceAll(strings.Join(e.Outputs.Names(), ""), "render://", ""))
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}
