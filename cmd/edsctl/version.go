package main

import (
	"cmp"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// version is the number of the release. The Makefile reads this line for edsctl-istio, the man pages and the packages.
var version = "0.24.0"

// commit is set by the linker. Without it, the commit comes from the build information, which go install records in a clone.
var commit string

func buildVersion() console.Version {
	v := cli.BuildVersion(version)
	v.Commit = cmp.Or(commit, v.Commit)
	return v
}
