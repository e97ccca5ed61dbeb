package create

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// check prints what is wrong with some results, and returns the refusals by file. It fails if a file must not be replaced.
func (o *convertOptions) check(
	cmd *cobra.Command, env *console.Process, c convert.Conversion, in sources, contents map[string][]byte,
) (map[string]error, error) {
	config, err := o.OpenFiles(cmd, env).ProjectConfig()
	if err != nil {
		return nil, err
	}
	written := readingOptions(convert.Target{Format: c.Format, Shape: c.Shape, Version: c.Version})
	files, err := openOutputs(cmd.Context(), config, written, contents)
	if err != nil {
		return nil, err
	}

	copiesClusters := slices.ContainsFunc(in.files, hasCluster)
	refusals := map[string]error{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		f := files[name]
		after := f.Parse(contents[name])
		if !o.Force {
			replacement := output.Replacement{File: name, Data: contents[name], Written: written, Own: ownContents(after)}
			replacement.FollowsSource = in.hasDirectory && o.name == ""
			if err := replacement.Check(env); err != nil {
				return nil, err
			}
		}
		if !o.Force && !copiesClusters && len(f.Data) > 0 { // then no earlier run has written a cluster's settings
			if err := spareClusterSettings(name, eds.NewLoader(eds.Options{}).Load(name, f.Data, false)); err != nil {
				return nil, err
			}
		}

		tolerance := rewrite.OldErrors
		if !f.IsInUse() { // a faithful copy of a broken file loses nothing
			tolerance = rewrite.AnyErrors
		}
		verdict, remarks := o.judge(f, after, tolerance)
		printErrors(env, verdict)
		if verdict.Refusal != nil {
			refusals[name] = editing.RefusalError(name, verdict.Refusal, "correct the input, or write to another file")
			continue
		}
		printRemarks(env, remarks)
	}
	return refusals, nil
}

func hasCluster(in convert.Input) bool {
	return slices.ContainsFunc(in.File.Resources, func(r *eds.Resource) bool { return r.Cluster != nil })
}

// ownContents returns what an earlier conversion may have written, before its flags changed or its source lost a setting.
func ownContents(result *eds.File) []output.Content {
	own := []output.Content{output.Assignments, output.Clusters}
	if slices.ContainsFunc(result.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeBootstrap }) {
		own = append(own, output.Bootstrap)
	}
	return own
}

// printErrors prints the first finding of each rule for which the result would not be loaded whole. It leaves out the position,
// because the user has not seen the text.
func printErrors(env *console.Process, verdict rewrite.Verdict) {
	severalResponses := slices.DeleteFunc(slices.Clone(verdict.Warnings), func(f diag.Finding) bool {
		return f.Rule != "multi-document" && f.Rule != "response-list"
	})

	for _, same := range grouping.By(slices.Concat(verdict.Errors, severalResponses), func(f diag.Finding) string { return f.Rule }) {
		f, prefix := same[0], "warning"
		switch {
		case verdict.Refusal != nil && f.Severity == diag.Error:
			prefix = "error"
		case f.Clients[diag.Envoy].Effect >= diag.Reject:
			prefix = "warning: Envoy would reject the result"
		}
		console.PrintLine(env.Stderr, "%s: %s [%s]", prefix, f.Message, f.Rule)
	}
}
