package fileflags

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// variableOptions are the flags that fill in the placeholders of templates.
type variableOptions struct {
	Vars     []map[string]string
	EnvFiles []placeholder.EnvFile
}

func (o *variableOptions) bind(flags *pflag.FlagSet) {
	flagset.ListVar(flags, &o.Vars, "var", "NAME=VALUE", "value of a placeholder in a template (repeatable)", parseVariable)
	flagset.HasCommas(flags, "var")
	flagset.ListVar(flags, &o.EnvFiles, "env-file", "FILE", "file of NAME=VALUE lines for placeholders (repeatable)", readEnvFile)
	flagset.NoEnv(flags, "env-file") // a repository must not choose the file whose values appear in messages
}

func parseVariable(s string) (map[string]string, error) {
	name, value, ok := strings.Cut(s, "=")
	switch {
	case !ok || name == "":
		return nil, errors.New("must have the form NAME=VALUE")
	case strings.ContainsAny(value, "\r\n"):
		return nil, errors.New("the value must be a single line")
	}
	return map[string]string{strings.TrimPrefix(name, "."): value}, nil
}

func readEnvFile(name string) (placeholder.EnvFile, error) {
	data, err := input.ReadFile(context.Background(), name, placeholder.MaxEnvFileBytes)
	if err != nil {
		return placeholder.EnvFile{}, fmt.Errorf("cannot be read: %w", err)
	}
	values, err := plaintext.Variables(data)
	return placeholder.EnvFile{Name: name, Values: values}, err
}

// Values returns the variables, or nil if neither flag was given. --var overrides the files, and later flags override earlier ones.
func (o *variableOptions) Values() map[string]string {
	return placeholder.MergeVariables(o.EnvFiles, o.Vars)
}
