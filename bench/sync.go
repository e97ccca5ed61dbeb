package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	syncRow        = "sync of 10,000 hosts with a tenth replaced, against a drain of one"
	checkedSyncRow = syncRow + ", with health checks"
	syncHosts      = 10000
)

const checkedCluster = `name: web
type: EDS
eds_cluster_config: {eds_config: {ads: {}}}
health_checks: [{timeout: 1s, interval: 5s, healthy_threshold: 1, unhealthy_threshold: 2, tcp_health_check: {}}]
`

// syncRows edit a file that create wrote. Every run starts from a fresh copy of it.
func syncRows(ctx context.Context, o options, p programs) ([]row, error) {
	if !o.wants(syncRow) && !o.wants(checkedSyncRow) {
		return nil, nil
	}
	path := func(name string) string { return filepath.Join(o.dir, "sync-"+name) }
	err := errors.Join(
		os.WriteFile(path("old.csv"), hostList(false), 0o600),
		os.WriteFile(path("new.csv"), hostList(true), 0o600),
		os.WriteFile(path("cluster.yaml"), []byte(checkedCluster), 0o600),
	)
	if err != nil {
		return nil, err
	}
	if _, err := (command{p.edsctl, "create", "web", "--csv", path("old.csv"), "-o", path("original.yaml")}).run(ctx); err != nil {
		return nil, err
	}
	edit := func(args ...string) command {
		return append(command{"sh", "-c", editCopyScript, p.edsctl, path("original.yaml"), path("edited.yaml")}, args...)
	}
	checked := "--cluster=" + path("cluster.yaml")
	return []row{
		{name: syncRow, edsctl: edit("sync", path("new.csv")), baseline: edit("drain", "10.0.0.1"), bar: 2},
		{name: checkedSyncRow, edsctl: edit("sync", path("new.csv"), checked), baseline: edit("drain", "10.0.0.1", checked), bar: 2.1},
	}, nil
}

// hostList returns hosts in three zones. If replaced is set, every tenth has another address.
func hostList(replaced bool) []byte {
	var b strings.Builder
	b.WriteString("ip,port,zone\n")
	for i := range syncHosts {
		network := 0
		if replaced && i%10 == 0 {
			network = 1
		}
		fmt.Fprintf(&b, "10.%d.%d.%d,8080,zone-%d\n", network, i/256, i%256, i%3)
	}
	return []byte(b.String())
}
