package schema

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/edit/jsonschema"
	"github.com/edsctl/edsctl/pkg/eds"
)

func NewCommand(env *console.Process) *cobra.Command {
	var version string
	var out output.FileOptions
	var strict bool
	var shapes []string
	for _, s := range jsonschema.Shapes() {
		shapes = append(shapes, string(s))
	}
	cmd := &cobra.Command{
		Use:   "schema [SHAPE]",
		Short: "Print the JSON Schema of a shape, for editors",
		Long: `Print a JSON Schema (2020-12) for completion, hover text and checks in an
editor. It accepts what Envoy accepts, including both spellings of field names,
enum names in any case and numbers in strings.

SHAPE is assignment, list, response, delta-response, any, resource, cluster,
cds or bootstrap. The default, auto, detects the shape from a file's keys.`,
		Example: `  edsctl schema --strict -o envoy.schema.json
  edsctl schema response -o eds.schema.json`,
		GroupID:   flagset.GroupAuthor,
		ValidArgs: flagset.Completions(shapes),
		Args: flagset.CheckArgs(func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return exit.WithUsage(fmt.Errorf("takes one shape, but got %q as well", args[1]))
			}
			if len(args) == 1 {
				if _, err := flagset.OneOf(strings.ToLower(args[0]), shapes); err != nil {
					return fmt.Errorf("shape %q %w", args[0], err)
				}
			}
			return nil
		}),
		RunE: func(cmd *cobra.Command, args []string) error {
			o := jsonschema.Options{Shape: jsonschema.Auto, Version: envoyapi.APIVersion(version), Strict: strict}
			if len(args) == 1 {
				o.Shape = eds.Shape(strings.ToLower(args[0]))
			}
			data, err := jsonschema.Generate(o)
			if err != nil {
				return exit.UsageError(fmt.Errorf("schema: %w", err))
			}
			return writeSchema(cmd.Context(), env, &out, data)
		},
	}
	flagset.EnumVar(cmd, &version, "api-version", string(envoyapi.V3), []string{"v2", "v3alpha", "v3"}, "API version")
	cmd.Flags().BoolVar(&strict, "strict", false, "reject unknown fields and enum names even where Envoy ignores them")
	out.Bind(cmd, output.ReplaceHelp)
	return cmd
}

func writeSchema(ctx context.Context, env *console.Process, out *output.FileOptions, data []byte) error {
	if format, ok := out.TakeFormat(); ok && format != eds.JSON {
		return hint.With(exit.Usagef("-o %s: a schema is always JSON", format), "for a file of that name, write -o ./"+string(format))
	}
	unlock, err := out.Lock(ctx, env)
	if err != nil {
		return err
	}
	defer unlock()

	if !out.Force {
		if err := (output.Replacement{File: out.Path(), Data: data}).Check(env); err != nil {
			return err
		}
	}
	return out.Write(ctx, env, eds.JSON, data)
}
