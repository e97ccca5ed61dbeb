package impact

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// addBuildFaults adds a result for each fault that a build did not have before, also under another name.
func addBuildFaults(report *result.Report, before, after side.Side, o match.Options) {
	faults := after.BuildFaults()
	if len(faults) == 0 || !o.ComparesAll() {
		return
	}

	isOld := map[[2]string]bool{}
	for _, f := range before.BuildFaults() {
		isOld[[2]string{f.Message, f.Dir}] = true
		if o.Checkout == nil || !after.HasBuild(f.Dir) {
			isOld[[2]string{f.Message}] = true
		}
	}
	existed := func(file string) bool {
		_, err := before.Tree.Stat(file)
		return err == nil
	}
	faults = slices.DeleteFunc(faults, func(f workspace.BuildFault) bool {
		mayBeRenamed := o.Checkout == nil || !before.HasBuild(f.Dir)
		isCertain := !f.IsUncertain || f.Missing != "" && existed(f.Missing)
		return !isCertain || f.Severity < diag.Warning || isOld[[2]string{f.Message, f.Dir}] || mayBeRenamed && isOld[[2]string{f.Message}]
	})

	for _, f := range workspace.JoinFaults(faults) {
		at := diff.Change{Kind: result.KindFile, Field: f.Rule, Text: f.Message, Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line}
		reason := result.NewReason(f.Rule, f.File, at, f.Message+" ["+f.Rule+"]")
		switch {
		case f.Severity != diag.Error:
			reason = reason.ForReview("this build is not deployed as it is")
		case f.IsUncertain && !mayBeForProxy(before.Tree, f.Missing):
			reason = reason.ForReview("a step before Kustomize writes that file")
		}
		reason.Display.Advice = f.Hint

		r := result.New(f.File, "", f.File, at)
		r.AddReason(reason)
		report.Results = append(report.Results, r)
	}
}

// mayBeForProxy is false for a file, such as a Secret, that has neither Envoy's configuration nor a workload.
func mayBeForProxy(tree input.Tree, name string) bool {
	text, err := tree.ReadFile(context.Background(), name, input.DefaultMaxBytes)
	return err != nil || skim.MentionsEnvoy(text) || skim.ContainsAny(text, "containers", "cluster_name", "clusterName")
}
