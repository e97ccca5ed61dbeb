package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

// envoy is one running Envoy. It listens on the loopback, for its administration only.
type envoy struct {
	*envoyrun.Process
	admin string // URL
}

// startEnvoy runs Envoy with a bootstrap and waits until it answers on its administration port.
func startEnvoy(ctx context.Context, binary, dir string, bootstrap tree) (*envoy, error) {
	bootstrap = clone(bootstrap).(tree)
	bootstrap["admin"] = tree{"address": loopback(0)}
	const config = "envoy.yaml"
	if err := os.WriteFile(filepath.Join(dir, config), []byte(yamlText(bootstrap, 3)), 0o600); err != nil {
		return nil, err
	}
	p, err := envoyrun.Start(ctx, binary, dir, config, "warning")
	if err != nil {
		return nil, err
	}
	if err := p.WaitFor(20*time.Second, func() bool { return p.Admin() != "" }); err != nil {
		p.Stop()
		return nil, err
	}
	return &envoy{p, "http://" + p.Admin()}, nil
}

// stats reads the counters of a cluster.
func (e *envoy) stats(cluster string) (map[string]int, error) {
	prefix := "cluster." + cluster + "."
	resp, err := http.Get(e.admin + "/stats?filter=" + "%5E" + strings.ReplaceAll(prefix, ".", "%5C.") + "update_")
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	out := map[string]int{}
	for line := range strings.Lines(string(body)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		n, err := strconv.Atoi(value)
		if err != nil {
			continue // a histogram
		}
		out[strings.TrimPrefix(name, prefix)] = n
	}
	return out, nil
}

// crash is what is observed of a process that has ended by itself.
func (e *envoy) crash() observed {
	return observed{verdict: "crash", message: crashText(e.Log())}
}

func loopback(port int) tree {
	return tree{"socket_address": tree{"address": "127.0.0.1", "port_value": port}}
}
