package create

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type convertOptions struct {
	inputs.Options
	writeOptions
	drop  bool
	split string
	name  string
}

func NewConvertCommand(env *console.Process) *cobra.Command {
	var o convertOptions
	cmd := &cobra.Command{
		Use:   "convert PATH...",
		Short: "Convert to another format, shape or API version",
		Long: `Convert assignments between formats (YAML, JSON, JSON Lines, text and binary
protobuf), shapes (such as list, response, cluster and bootstrap) and API
versions. Whichever of the three you do not set is taken from the input.

Fields that the target does not support are errors (exit code 1) unless you pass
--drop-unsupported. Anything else that is left out, such as comments, is listed
in a note. An input file is never replaced by an output that holds less.
--to-api-version v3 also puts named endpoints in place.

Without --force, -o does not replace a bootstrap with listeners, an enclosing
document, an unrelated file or one with other assignments (exit code 2). Nor
does it give a file that is in use an error, or leave its requests without a
host (exit code 1). In a new file, errors get a warning. "-o json" and "-o yaml"
choose the format.`,
		Example: `  edsctl convert eds.yaml --to-format json
  edsctl convert old.yaml --to-api-version v3 --drop-unsupported
  edsctl convert --to-shape response --to-format pb -o eds.pb clusters/
  edsctl convert --split out/ response.pb`,
		GroupID: flagset.GroupAuthor,
		Args:    flagset.AtLeastOne("path"),
		RunE:    func(cmd *cobra.Command, args []string) error { return runConvert(cmd, env, &o, args) },
	}
	o.Files.Bind(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version")
	o.writeOptions.bind(cmd, "", "")
	cmd.Flags().BoolVar(&o.drop, "drop-unsupported", false, "drop unsupported fields and list them")
	cmd.Flags().StringVar(&o.split, "split", "", "write one file per assignment into this directory")
	cmd.Flags().StringVar(&o.name, "name", "", "convert only the assignment or cluster with this name")
	flagset.CompleteFlag(cmd, "name", flagset.AssignmentNames)
	flagset.NoEnv(cmd.Flags(), "drop-unsupported", "split", "name")
	return cmd
}

func runConvert(cmd *cobra.Command, env *console.Process, o *convertOptions, args []string) error {
	if err := o.readFormatWord(cmd); err != nil {
		return err
	}
	if o.split != "" && o.File != "" {
		return exit.Usagef("convert: --split and --output-file cannot be combined")
	}
	unlock, err := o.Lock(cmd.Context(), env)
	if err != nil {
		return err
	}
	defer unlock()
	read, err := readConversion(cmd, env, o, args)
	if err != nil {
		return err
	}
	in := read.files
	if err := o.checkName(in); err != nil {
		return err
	}
	c := convert.Conversion{Format: o.formatOf(in[0].File.Format), Shape: eds.Shape(o.shape), Version: envoyapi.APIVersion(o.version), Name: o.name}
	o.noteIgnoredWeights(env, in)
	if o.split != "" {
		return o.splitInto(cmd, env, c, in)
	}
	out, err := c.Convert(in)
	if err != nil {
		return o.conversionError(err, in)
	}
	if err := o.report(env, out); err != nil {
		return err
	}
	if len(out.Losses)+len(out.Omitted) > 0 && o.IsOneOf(output.StatInputs(env, inputNames(in))) {
		return hint.With(exit.Usagef("convert: refusing to overwrite the input file %s, because data would be lost", o.File), "write to another file")
	}

	name := cmp.Or(o.Path(), input.Stdin)
	refusals, err := o.check(cmd, env, c, read, map[string][]byte{name: out.Data})
	if err != nil {
		return err
	}
	return writeUnlessRefused(cmd.Context(), env, &o.FileOptions, c.Format, out.Data, refusals[name])
}

// sources are the inputs of a conversion.
type sources struct {
	files        []convert.Input
	hasDirectory bool // whose files may come and go
}

// readConversion reads the files of the arguments.
func readConversion(cmd *cobra.Command, env *console.Process, o *convertOptions, args []string) (in sources, err error) {
	ctx := cmd.Context()
	ws, err := workspace.Open(ctx, o.OpenFiles(cmd, env).FlagConfig())
	if err != nil {
		return in, err
	}
	files, err := ws.Find(ctx, args)
	if err != nil {
		return in, err
	}
	in.hasDirectory = slices.ContainsFunc(args, func(arg string) bool {
		info, err := os.Stat(arg)
		return err == nil && info.IsDir()
	})

	var errs []error
	for _, file := range files {
		loaded := ws.Read(ctx, file)
		errs = append(errs, loaded.Err)
		for _, note := range loaded.Limitations().Format(nil) {
			console.PrintNote(env.Stderr, note)
		}
		if loaded.Err != nil || loaded.Skipped {
			continue
		}
		loaded.Resources = withoutFollowed(loaded.Resources)
		in.files = append(in.files, convert.Input{File: loaded.File, Data: loaded.Data})
	}
	if err := errors.Join(errs...); err != nil {
		return in, err
	}
	if len(in.files) == 0 {
		return in, inputs.NoneFound("convert", escape.Count(len(files), "file"))
	}
	return in, nil
}

// checkName reports a --name that selects nothing.
func (o *convertOptions) checkName(in []convert.Input) error {
	var names []string
	for _, f := range in {
		for _, r := range f.File.Resources {
			if r.HasName(o.name) {
				return nil
			}
			names = append(names, workspace.NamesOf(r)...)
		}
	}
	if o.name == "" {
		return nil
	}
	return suggest.NoSuchName(o.name, names)
}

// noteIgnoredWeights names the assignments that get a new cluster in which Envoy ignores their locality weights.
func (o *convertOptions) noteIgnoredWeights(env *console.Process, in []convert.Input) {
	if !slices.Contains([]eds.Shape{eds.ShapeCluster, eds.ShapeCDS, eds.ShapeBootstrap}, eds.Shape(o.shape)) {
		return
	}
	var names []string
	for _, f := range in {
		for _, r := range f.File.Resources {
			if (o.name == "" || r.Name == o.name) && simulate.LocalityModeMatters(r) {
				names = append(names, r.Name)
			}
		}
	}
	if len(names) > 0 {
		console.PrintFacts(env.Stderr, "note: Envoy ignores the locality weights of "+phrase.Names(names),
			"to use them, add "+remedy.DefaultLocalityWeights+" to the new cluster")
	}
}

func inputNames(in []convert.Input) []string {
	names := make([]string, len(in))
	for i, f := range in {
		names[i] = f.File.Name
	}
	return names
}

// withoutFollowed leaves out what stands in other files.
func withoutFollowed(all []*eds.Resource) []*eds.Resource {
	var out []*eds.Resource
	for _, r := range all {
		if !r.Followed {
			out = append(out, r)
		}
	}
	return out
}

// conversionError adds what the user can do. What the target does not support ends with exit 1, as a loss does; what must be
// said on the command line is a usage error.
func (o *convertOptions) conversionError(err error, in []convert.Input) error {
	var shape *convert.ShapeError
	var several *convert.SeveralError
	var target *convert.TargetError
	var none *convert.NoAssignmentError
	var unreadable *convert.UnreadableError
	toShape := "choose a shape with --to-shape; for example, list extracts the assignments"
	switch {
	case errors.As(err, &shape) && shape.Shape == "":
		return exit.UsageError(hint.With(fmt.Errorf("convert: %w", err), toShape))
	case errors.As(err, &shape) && o.name != "":
		err = fmt.Errorf("convert: --name selects only a part of the %s, so the output needs another shape", shape.Shape)
		return exit.WithCode(exit.Findings, hint.With(err, "add --to-shape cluster for the whole cluster, or --to-shape assignment for its endpoints"))
	case errors.As(err, &shape):
		return exit.WithCode(exit.Findings, hint.With(fmt.Errorf("convert: %w", err), toShape))
	case errors.As(err, &several):
		return exit.WithCode(exit.Findings, hint.With(fmt.Errorf("convert: %w", err), "write a response (--to-shape response), or one file each (--split DIR)"))
	case errors.As(err, &target):
		return exit.WithCode(exit.Findings, fmt.Errorf("convert: %w", err))
	case errors.As(err, &none) && none.Format == eds.Binary && o.InputShape == "":
		return hint.With(fmt.Errorf("convert: %w", err), shapeHint)
	case errors.As(err, &none):
		return fmt.Errorf("convert: %w", err)
	case errors.As(err, &unreadable):
		return hint.With(err, unreadableHint(unreadable.File, in))
	case errors.Is(err, convert.ErrVersions):
		return exit.UsageError(hint.With(fmt.Errorf("convert: %w", err), "choose one with --to-api-version"))
	}
	return err
}

// unreadableHint prefers the loader's advice for a file of another kind, such as an EndpointSlice.
func unreadableHint(file string, in []convert.Input) string {
	for _, one := range in {
		if one.File.Name != file || len(one.File.Resources) == 0 {
			continue
		}
		for _, p := range one.File.Resources[0].Problems {
			if p.Rule == "no-assignment" && p.Hint != "" {
				return p.Hint
			}
		}
	}
	return "run 'edsctl validate' for details, or 'edsctl validate --fix' to repair some values"
}

// report lists what is lost, which is refused unless it was allowed.
func (o *convertOptions) report(env *console.Process, out *convert.Result) error {
	if printLosses(env, out.Losses, o.drop) {
		if o.InputShape == "" && slices.ContainsFunc(out.Losses, func(l convert.Loss) bool { return l.Field > 0 }) {
			fmt.Fprintln(env.Stderr, "hint: "+shapeHint)
		}
		return exit.FindingsError()
	}
	for _, l := range out.Omitted {
		console.PrintLine(env.Stderr, "note: %s: not in the output: %s", l.File, l.Message)
	}
	return nil
}

// shapeHint is for bytes that may be another message than they were taken for.
const shapeHint = "binary input does not state its type; try --input-shape cluster, any or resource"

// printLosses names what the target does not support, and tells whether that is a reason not to write.
func printLosses(env *console.Process, losses []convert.Loss, drop bool) (refused bool) {
	for _, l := range losses {
		word := "cannot be converted"
		switch {
		case drop && l.IsWritten:
			word = "written anyway"
		case drop:
			word = "dropped"
		}

		place := ""
		if l.File != "" {
			place = l.File + ": "
		}
		if l.Span.IsKnown() {
			place = l.File + ":" + l.Span.Start.String() + ": "
		}
		path := ""
		if len(l.Path) > 0 {
			path = l.Path.String() + ": "
		}
		console.PrintLine(env.Stderr, "%s%s: %s%s", place, word, path, l.Message)
	}
	refused = len(losses) > 0 && !drop
	if refused {
		advice := "drop these fields"
		if slices.ContainsFunc(losses, func(l convert.Loss) bool { return l.IsWritten }) {
			advice = "convert it anyway"
		}
		fmt.Fprintln(env.Stderr, "hint: use --drop-unsupported to "+advice)
	}
	return refused
}

// splitInto writes one file for each assignment. Nothing is written unless all of it can be.
func (o *convertOptions) splitInto(cmd *cobra.Command, env *console.Process, c convert.Conversion, in []convert.Input) error {
	parts, err := c.Split(in)
	if err != nil {
		return o.conversionError(err, in)
	}
	if len(parts) == 0 {
		return errors.New("convert: no assignment found")
	}
	if err := o.report(env, &parts[0]); err != nil {
		return err
	}
	inputs := output.StatInputs(env, inputNames(in))
	var outputs []output.FileOptions
	contents := map[string][]byte{}
	for i, name := range convert.FileNames(parts, c.Format) {
		out := output.FileOptions{File: filepath.Join(o.split, name), DryRun: o.DryRun}
		if out.IsOneOf(inputs) {
			return hint.With(exit.Usagef("convert: refusing to overwrite the input file %s", out.File), "split into another directory")
		}
		outputs = append(outputs, out)
		contents[out.File] = parts[i].Data
	}
	if _, err := output.Destination(env, filepath.Join(o.split, "*")); err != nil {
		return fmt.Errorf("%s: %w", o.split, err)
	}

	refusals, err := o.check(cmd, env, c, sources{files: in}, contents)
	if err != nil {
		return err
	}
	refusal := errors.Join(grouping.Map(outputs, func(out output.FileOptions) error { return refusals[out.File] })...)
	if !o.DryRun {
		if refusal != nil {
			return refusal
		}
		if err := os.MkdirAll(o.split, 0o777); err != nil {
			return fmt.Errorf("%s: %w", o.split, fserror.Bare(err))
		}
	}

	for _, out := range outputs {
		unlock, err := out.Lock(cmd.Context(), env)
		if err != nil {
			return err
		}
		err = out.Write(cmd.Context(), env, c.Format, contents[out.File])
		unlock()
		if err != nil {
			return err
		}
	}
	return refusal
}
