package diagnose

import (
	"testing"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestCommandsHaveTheAddressOfALiveProxy(t *testing.T) {
	at := func(name, plainAddress string, live bool) *proxy {
		return &proxy{File: &workspace.File{File: &eds.File{Name: name}}, live: live, plainAddress: plainAddress}
	}
	local, pod := at("admin://127.0.0.1:9901", "127.0.0.1:9901", true), at("k8s://shop/web", "", true)
	for _, tt := range []struct {
		proxy         *proxy
		command, want string
	}{
		{local, observeLonger, "edsctl why --observe 30s admin://127.0.0.1:9901"},
		{local, showRuntime, "curl -s 127.0.0.1:9901/runtime"},
		{pod, observeLonger, "edsctl why --observe 30s k8s://shop/web"},
		{pod, showRuntime, "curl -s ADMIN/runtime"},
		{at("dump.json", "", false), askProxy, "edsctl why admin://ADMIN"},
		{nil, askProxy, "edsctl why admin://ADMIN"},
	} {
		if got := tt.proxy.addressed(tt.command); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
