package main

import (
	"os"
	"path/filepath"
	"strings"
)

const (
	whyRow      = "why on a config dump of 30 MB, against validate"
	whyClusters = 18000
)

func whyRows(o options, p programs) ([]row, error) {
	if !o.wants(whyRow) {
		return nil, nil
	}
	path := filepath.Join(o.dir, "proxy.dump.json")
	dump := strings.ReplaceAll(adminPages(whyClusters, 0)["/config_dump"], "#", "1")
	return []row{{name: whyRow, edsctl: command{p.edsctl, "why", path}, baseline: command{p.edsctl, "validate", path}, bar: 1.5}}, os.WriteFile(path, []byte(dump), 0o600)
}
