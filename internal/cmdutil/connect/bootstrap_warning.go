package connect

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// suppliedAtStart are the rules about what a proxy often gets only where it runs: its node, its files and the values of placeholders.
var suppliedAtStart = []string{"node-id-missing", "config-path-not-found", "eds-path-not-found", "template-unrendered"}

// warnOfBootstrap says, once in a run, if Envoy could not get updates with a bootstrap. edsctl itself may well connect with it.
// The warning bypasses Remarks, which some commands hold back until the server has answered.
func (f *Flags) warnOfBootstrap(ctx context.Context, env *console.Process, file bootstrapFile) {
	if file.Name == "" || file.EnvoyText == nil {
		return
	}
	if flag := f.FlagSet.Lookup("validate"); flag != nil && flag.Value.String() == "off" {
		return
	}

	f.bootstrapCheck.Do(func() {
		profile := fileflags.BootstrapProfile(f.FlagSet, env, file.Name)
		if cause := firstBlocker(bootstrapFindings(ctx, file, profile), file.Name); cause != nil {
			_, _ = io.WriteString(env.Stderr, bootstrapWarning(file, profile.Validation.EnvoyVersion, cause))
		}
	})
}

// bootstrapFindings validates a bootstrap. It returns nothing for one that is not meant for today's Envoy.
func bootstrapFindings(ctx context.Context, file bootstrapFile, profile workspace.Profile) []diag.Finding {
	ws, err := workspace.Open(ctx, workspace.Config{Profile: profile})
	if err != nil || profile.Validation.AsDocumented {
		return nil
	}

	parsed := ws.Parse(file.Name, file.EnvoyText, true)
	inventory := &workspace.Inventory{Files: []*workspace.File{parsed}}
	workspace.Link(inventory.Files)
	if slices.ContainsFunc(ws.Check(parsed).Findings, showsV2) {
		return nil
	}

	findings := ws.WithoutIgnored(inventory, ws.Findings(parsed))
	validate.Sort(findings)
	marks := placeholder.Find(file.EnvoyText)
	return slices.DeleteFunc(findings, func(f diag.Finding) bool {
		isAtPlaceholder := f.File == file.Name && holdsMark(f.Span, marks)
		return isAtPlaceholder || slices.Contains(suppliedAtStart, f.Rule)
	})
}

// holdsMark reports whether a value on one line has a placeholder.
func holdsMark(value diag.Span, marks []placeholder.Mark) bool {
	return slices.ContainsFunc(marks, func(m placeholder.Mark) bool {
		at := m.Span.Start
		isOnLine := at.Line == value.Start.Line && at.Line == value.End.Line
		return isOnLine && value.Start.Column <= at.Column && at.Column < value.End.Column
	})
}

// showsV2 reports whether a finding is about a part of the v2 API. Extensions without a typed_config outlived it.
func showsV2(f diag.Finding) bool {
	if f.Rule == "config-source-invalid" {
		return slices.ContainsFunc(f.Path, func(s diag.Step) bool { return s.Name == "transport_api_version" })
	}
	return f.RemovedAPI && f.Rule != "typed-config-missing"
}

// firstBlocker returns the first finding that stops Envoy from starting, or else the first that cuts a config source off, or nil.
func firstBlocker(findings []diag.Finding, bootstrap string) *diag.Finding {
	stopsEnvoy := func(f diag.Finding) bool { return f.File == bootstrap && f.Clients[diag.Envoy].Effect >= diag.Reject }
	for _, blocks := range []func(diag.Finding) bool{stopsEnvoy, subscription.IsCutOff} {
		if i := slices.IndexFunc(findings, blocks); i >= 0 {
			return &findings[i]
		}
	}
	return nil
}

func bootstrapWarning(file bootstrapFile, envoyVersion int, cause *diag.Finding) string {
	command := []string{"edsctl", "validate", file.Name}
	if envoyVersion != validate.NewestEnvoy {
		command = append(command, "--envoy-version", fmt.Sprintf("1.%d", envoyVersion))
	}

	finding := fmt.Sprintf("%s: %s [%s]", obstacle.Place(cause), redact.InText(file.EnvoyText).Hide(cause.Message), cause.Rule)
	return fmt.Sprintf("warning: Envoy 1.%d could not get updates with this bootstrap; run '%s'\n  %s\n",
		envoyVersion, layout.OneLine(cmdline.Join(command)), layout.OneLine(finding))
}
