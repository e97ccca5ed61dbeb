package simulateview

import (
	"fmt"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Simulation is what a run of simulate computed.
type Simulation struct {
	Results []*simulate.Result
	// Before are the results without the what-ifs, in the order of Results; nil unless they are compared.
	Before []*simulate.Result
	// Notes name what is missing from Results, such as a cluster whose endpoints are not in the input.
	Notes []string
	// Context completes the formats for people.
	Context scenario.Context
}

type simulationFormat struct {
	name  string
	write func(io.Writer, *Simulation, layout.Options) error
}

// simulationFormats is the one ordered list of the values of simulate --output.
var simulationFormats = [...]simulationFormat{
	{"table", simulationTable},
	{"json", simulationJSON},
	{"yaml", simulationYAML},
	{"csv", simulationCSV},
	{"markdown", simulationMarkdown},
	{"html", simulationHTML},
}

// Formats names the formats of Simulation.Write and Sweeps.Write, the default first.
func Formats() []string {
	names := make([]string, len(simulationFormats))
	for i, f := range simulationFormats {
		names[i] = f.name
	}
	return names
}

// Write writes the results in one of Formats.
func (s *Simulation) Write(w io.Writer, format string, o layout.Options) error {
	if err := report.WriteGaps(w, format, o); err != nil {
		return err
	}

	s = redact.Report(s)
	for _, f := range simulationFormats {
		if f.name == format {
			return f.write(w, s, o)
		}
	}
	return fmt.Errorf("unknown output format %q: must be one of %s", format, strings.Join(Formats(), ", "))
}
