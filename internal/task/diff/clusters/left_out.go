package clusters

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
)

// FindLeftOut records the proxies that ask for a changed assignment, but were not linked with it. Nothing shows what the change
// does to their requests, so it needs review unless they keep all the capacity that they had.
func (c *Comparer) FindLeftOut() error {
	for _, u := range c.updates {
		r := u.result
		switch {
		case r.Same():
		case u.New == nil:
			r.LeftOut = c.Old.LeftOut(u.Old)
		case u.Old == nil || !proto.Equal(u.Old.Assignment, u.New.Assignment):
			r.LeftOut = c.New.LeftOut(u.New)
		}
		if len(r.LeftOut) == 0 || u.Old == nil || keepsCapacity(r, u.Sent) {
			continue
		}

		files := grouping.Distinct(grouping.Map(r.LeftOut, func(l workspace.LeftOut) string { return l.File }))
		message := fmt.Sprintf("the change of %s was not checked for %s, which may use it", result.TheSubject, phrase.List(files, phrase.Few))
		reason := result.NewReason(result.ReasonNotCompared, r.Name, r.FirstComputedChange(), message)
		reason.Display.Advice = "if such a file is only an example, leave it out with --exclude"
		r.AddReason(reason.ForReview("the change is harmless for those proxies"))
	}
	return nil
}

// keepsCapacity reports whether an assignment only gains hosts, has some restored, or has some replaced by others like them.
func keepsCapacity(r *result.Result, p diff.Pair) bool {
	isOtherEdit := func(c diff.Change) bool {
		return !slices.Contains([]diff.Kind{diff.Added, diff.Removed, diff.Health, diff.Cluster, diff.Bootstrap}, c.Kind)
	}
	return p.New != nil && !slices.ContainsFunc(r.Changes, isOtherEdit) && hostload.HaveSuccessors(hostsInService(p.Old), hostsInService(p.New))
}

func hostsInService(r *eds.Resource) []hostload.Host {
	return slices.DeleteFunc(hostload.HostsOf(r), func(h hostload.Host) bool { return outage.IsDown(h.GetHealthStatus().String()) })
}

// reviewLostCDS reports, in a narrowed comparison, that the file with the cluster of an assignment is gone. The new version is
// otherwise lent the old cluster, and nothing seems to change.
func (c *Comparer) reviewLostCDS(r *result.Result, u *update) {
	if c.ComparesAll() || u.Old == nil || u.New == nil || !u.OldUse.HasOwnCluster() || u.NewUse.HasOwnCluster() {
		return
	}

	file := u.Old.Cluster.File
	if !losesCDSFile(c.ProxiesOf(u.Old), file) {
		return
	}
	change := result.Uncompared{Field: result.ReasonMissingFile, Text: "is gone, but had the cluster of " + r.Name, File: file, InOld: true}
	c.Add(change.ReviewWith(file, file+" "+change.Text, "the proxies still get that cluster", ""))
}

// losesCDSFile reports whether a proxy loaded a file, and now names a CDS file that is not found.
func losesCDSFile(p match.ProxyPair, file string) bool {
	if p.New == nil || p.New.Bootstrap == nil || p.Old.Bootstrap == nil || p.Old.Bootstrap.CDSFile != file {
		return false
	}
	namesFile := envoyapi.SourceFile(p.New.Bootstrap.Message.GetDynamicResources().GetCdsConfig()) != ""
	return namesFile && p.New.Bootstrap.CDSFile == ""
}
