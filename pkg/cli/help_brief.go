package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// screenHeight is the number of lines that -h may print.
const screenHeight = 24

// everydayFlags are the flags that -h lists for each command.
var everydayFlags = map[string]string{
	"validate": "client envoy-version fail-on fix baseline workload output quiet",
	"simulate": "name route fail unreachable compare failures max-failed output",
	"why":      "name route endpoint output",
	"diff":     "base max-load max-shift accept name client output",
	"fetch":    "server bootstrap admin as plaintext with-clusters output",
	"watch":    "server bootstrap admin plaintext until record output",
	"status":   "against name observe plaintext output",
	"replay":   "at name validate output",
	"serve":    "listen client cert key output",
	"create":   "endpoint csv port endpoint-slice dns to-shape output-file",
	"convert":  "to-format to-shape to-api-version split output-file",
	"edit":     "name all locality cluster port max-load dry-run",
	"format":   "write check diff",
	"schema":   "strict api-version output-file",
	"rules":    "output",
	"version":  "output",
}

// wantsBriefHelp reports whether the command line asked for help with -h. The help command passes no arguments.
func wantsBriefHelp(cmd *cobra.Command, args []string) bool {
	isLong := func(arg string) bool { return strings.HasPrefix(arg, "--help") }
	return len(args) > 0 && cmd.Runnable() && cmd.Flags().Changed("help") && !slices.ContainsFunc(args, isLong)
}

// briefHelp fits one screen: the everyday flags or the commands, and as many examples as there is room for.
func briefHelp(cmd *cobra.Command) string {
	head, tail := wrapDescription(cmd.Short)+"\n\nUsage: "+cmd.UseLine()+"\n", briefFlags(cmd)
	if !cmd.HasParent() {
		head, tail = wrapDescription(cmd.Short)+"\n\nUsage: "+cmd.Name()+" COMMAND [flags]\n", briefCommands(cmd)
	}
	tail += fmt.Sprintf("\nRun '%s --help' for the full help.\n", cmd.CommandPath())
	examples, pending := "", "\nExamples:\n"
	for line := range strings.Lines(wrapExamples(cmd.Example)) {
		line = strings.TrimSuffix(line, "\n")
		pending += line + "\n"
		if strings.HasSuffix(line, `\`) || strings.HasSuffix(line, "|") {
			continue
		}
		if strings.Count(head+examples+pending+tail, "\n") > screenHeight {
			break
		}
		examples, pending = examples+pending, ""
	}
	return head + examples + tail
}

// briefFlags lists the everyday flags with the first clause of their descriptions.
func briefFlags(cmd *cobra.Command) string {
	var flags []*pflag.Flag
	var names []string
	width := 0
	for name := range strings.FieldsSeq(everydayFlags[cmd.Name()]) {
		f := cmd.Flags().Lookup(name)
		if f == nil {
			continue
		}
		value, _ := pflag.UnquoteUsage(f)
		name = strings.TrimSpace("--" + name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		flags, names, width = append(flags, f), append(names, name), max(width, len(name))
	}
	if len(flags) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("\nEveryday flags:\n")
	for i, f := range flags {
		_, usage := pflag.UnquoteUsage(f)
		for _, separator := range []string{" (", "; ", ": ", ", "} {
			if width+4+len(usage) > helpWidth {
				usage, _, _ = strings.Cut(usage, separator)
			}
		}
		fmt.Fprintf(&b, "  %-*s  %s\n", width, names[i], wrapAt(usage, width+4))
	}
	return b.String()
}

func briefCommands(root *cobra.Command) string {
	var b strings.Builder
	for _, group := range append(slices.Clone(root.Groups()), &cobra.Group{Title: "Other commands:"}) {
		var names []string
		for _, sub := range root.Commands() {
			if sub.GroupID == group.ID && sub.IsAvailableCommand() {
				names = append(names, sub.Name())
			}
		}
		fmt.Fprintf(&b, "\n%s\n  %s\n", group.Title, strings.Join(names, ", "))
	}
	return b.String()
}
