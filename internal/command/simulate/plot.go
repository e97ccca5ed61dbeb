package simulate

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
)

// plotFormat is the format that the suffix of a file asks for.
func plotFormat(file string) (string, error) {
	format := strings.TrimPrefix(strings.ToLower(filepath.Ext(file)), ".")
	if !slices.Contains(simulateview.PlotFormats(), format) {
		return "", exit.Usagef("--plot: %q must end in .%s", file, strings.Join(simulateview.PlotFormats(), " or ."))
	}
	return format, nil
}

// maxPNGPanels bounds memory: each panel takes almost 2 MB as a bitmap.
const maxPNGPanels = 50

// writePlot writes the picture of a sweep to a file.
func writePlot(ctx context.Context, env *console.Process, file string, sweeps *simulateview.Sweeps) error {
	format, err := plotFormat(file)
	if err != nil {
		return err
	}
	if total := len(sweeps.Sweeps); format == "png" && total > maxPNGPanels {
		console.PrintFacts(env.Stderr, fmt.Sprintf("warning: --plot: the PNG shows the first %d of %d sweeps", maxPNGPanels, total),
			"use an .svg file or -o html for all")
		sweeps = &simulateview.Sweeps{Sweeps: sweeps.Sweeps[:maxPNGPanels]}
	}
	draw := func(w io.Writer, format string, _ layout.Options) error { return sweeps.Plot(w, format) }
	if err := output.WriteTargets(ctx, env, []output.Target{{Format: format, File: file}}, draw, func(output.Target) layout.Options { return layout.Options{} }); err != nil {
		return fmt.Errorf("--plot: %w", err)
	}
	return nil
}
