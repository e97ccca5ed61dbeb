package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

// The number of lines that -h may print: one screen, or a little more if it also lists commands or verbs.
const screenHeight, heightWithList = 24, 30

// wantsBriefHelp reports whether the command line asked for help with -h. The help command passes no arguments.
func wantsBriefHelp(cmd *cobra.Command, args []string) bool {
	if len(args) == 0 || !cmd.Runnable() {
		return false
	}

	isLong := func(arg string) bool { return strings.HasPrefix(arg, "--help") }
	return cmd.Flags().Changed("help") && !slices.ContainsFunc(args, isLong)
}

// briefHelp has the everyday flags or the commands, and as many examples as there is room for.
func briefHelp(cmd *cobra.Command) string {
	tail, height := briefFlags(cmd), screenHeight
	switch {
	case !cmd.HasParent():
		tail, height = briefCommands(cmd), heightWithList
	case cmd.Name() == "edit":
		tail, height = briefVerbs()+tail, heightWithList
	}
	head := wrapDescription(cmd.Short) + "\n\nUsage: " + usageLine(cmd) + "\n"
	tail += fmt.Sprintf("\nRun '%s --help' for the full help.\n", cmd.CommandPath())
	examples, pending := "", "\nExamples:\n"
	for _, example := range splitExamples(cmd) {
		pending += example + "\n"
		if strings.Count(head+examples+pending+tail, "\n") > height {
			break
		}
		examples, pending = examples+pending, ""
	}
	return head + examples + tail
}

func usageLine(cmd *cobra.Command) string {
	if !cmd.HasParent() {
		return cmd.Name() + " COMMAND [flags]"
	}
	return cmd.UseLine()
}

// splitExamples returns the examples of a command's help, each with the lines that continue it.
func splitExamples(cmd *cobra.Command) (examples []string) {
	pending := ""
	for line := range strings.Lines(wrapExamples(cmd.Example)) {
		pending += line
		if strings.HasSuffix(line, "\\\n") || strings.HasSuffix(line, "|\n") {
			continue
		}
		examples = append(examples, strings.TrimSuffix(pending, "\n"))
		pending = ""
	}
	return examples
}

func briefFlags(cmd *cobra.Command) string {
	var rows [][2]string
	for _, brief := range everydayFlags(cmd.Name()) {
		f := cmd.Flags().Lookup(brief.name())
		if f == nil {
			continue
		}
		usage := "--" + brief.usage
		if f.Shorthand != "" {
			usage = "-" + f.Shorthand + ", " + usage
		}
		values := strings.Join(f.Annotations[flagset.ValuesAnnotation], ", ")
		rows = append(rows, [2]string{usage, strings.ReplaceAll(brief.description, "VALUES", values)})
	}
	return briefList("Everyday flags", rows)
}

func briefCommands(root *cobra.Command) string {
	var rows [][2]string
	for _, sub := range orderedCommands(root) {
		if sub.IsAvailableCommand() {
			rows = append(rows, [2]string{sub.Name(), sub.Short})
		}
	}
	return briefList("Commands", rows)
}

// briefVerbs lists the verbs of edit with their arguments, in two columns.
func briefVerbs() string {
	var usages []string
	for _, v := range editing.Verbs() {
		usages = append(usages, v.Name+" "+strings.Replace(v.Args, ",zone=Z,priority=P,...", ",zone=Z", 1))
	}
	rows := make([][2]string, (len(usages)+1)/2)
	for i, usage := range usages {
		rows[i%len(rows)][i/len(rows)] = usage
	}
	return briefList("Verbs", rows) + `SELECTOR is HOST:PORT, zone=Z, all, ... (see 'edsctl help selectors').
LIST is a file or - with lines of IP[:PORT], CSV or EndpointSlices.
`
}

func briefList(title string, rows [][2]string) string {
	if len(rows) == 0 {
		return ""
	}
	width := 0
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	var b strings.Builder
	b.WriteString("\n" + title + ":\n")
	for _, row := range rows {
		b.WriteString(strings.TrimRight(fmt.Sprintf("  %-*s  %s", width, row[0], row[1]), " ") + "\n")
	}
	return b.String()
}
