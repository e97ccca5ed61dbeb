package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// throughEnvoy sends the requests of a scenario through an Envoy of its own.
func (s *busyScenario) throughEnvoy(ctx context.Context, o options) (*outcome, error) {
	dir, err := filepath.Abs(filepath.Join(o.dir, s.name))
	if err != nil {
		return nil, err
	}
	endpoints := filepath.Join(dir, "eds.json")
	if err := errors.Join(os.MkdirAll(dir, 0o700), s.writeAssignment(endpoints)); err != nil {
		return nil, err
	}
	address, stop, err := startEnvoy(ctx, o.envoy, dir, s.bootstrap(endpoints), "--concurrency", fmt.Sprint(s.workers))
	if err != nil {
		return nil, err
	}
	defer stop()
	args := []string{"simulate", filepath.Join(dir, "envoy.json"), "--routes"}
	limit := busyTimeLimit
	if s.newcomer != nil {
		time.Sleep(slowStartWindow)
		s.groups[0]["lb_endpoints"] = append(s.groups[0]["lb_endpoints"].([]tree), s.newcomer)
		if err := s.writeAssignment(endpoints); err != nil {
			return nil, err
		}
		args = append(args, "--age", "hostname=newcomer=1s")
		limit = slowStartWindow * 8 / 10
	}
	var printed struct{ Results [1]simulate.Result }
	if err := runEdsctl(ctx, &printed, args...); err != nil {
		return nil, err
	}
	transport := &http.Transport{MaxIdleConnsPerHost: s.inFlight, DisableKeepAlives: s.protocol == overTCP}
	defer transport.CloseIdleConnections()
	client := &http.Client{Transport: transport, Timeout: busyTimeLimit}
	return s.overlap(&printed.Results[0], limit, func() (string, error) {
		response, err := client.Get("http://" + address)
		if err != nil {
			return "", err
		}
		return response.Header.Get("x-endpoint"), response.Body.Close()
	})
}

// writeAssignment moves the file into place, which makes Envoy read it again.
func (s *busyScenario) writeAssignment(path string) error {
	assignment := tree{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": s.name, "endpoints": s.groups}
	if err := writeJSON(path+".new", tree{"resources": []any{assignment}}); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func (s *busyScenario) bootstrap(endpoints string) tree {
	cluster := maps.Clone(s.cluster)
	cluster["name"] = s.name
	cluster["type"] = "EDS"
	cluster["eds_cluster_config"] = tree{"eds_config": tree{"path_config_source": tree{"path": endpoints}}}
	action := tree{"cluster": s.name}
	if s.match != nil {
		action["metadata_match"] = labels(s.match)
	}
	in := listener([]any{tree{"match": tree{"prefix": "/"}, "route": action}})
	switch s.protocol {
	case overHTTP2:
		const name = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"
		http2 := tree{"@type": "type.googleapis.com/" + name, "explicit_http_config": tree{"http2_protocol_options": tree{}}}
		cluster["typed_extension_protocol_options"] = tree{name: http2}
	case overTCP:
		action["@type"] = "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy"
		action["stat_prefix"] = "in"
		in["filter_chains"] = []any{tree{"filters": []any{tree{"name": "tcp", "typed_config": action}}}}
	}
	return tree{
		"node":             tree{"id": "edsctl", "cluster": "edsctl"},
		"admin":            tree{"address": loopback(0)},
		"static_resources": tree{"listeners": []any{in}, "clusters": []any{cluster}},
	}
}
