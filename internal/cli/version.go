package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

func newVersionCmd(env *console.Process) *cobra.Command {
	var outputs []output.Target
	cmd := &cobra.Command{
		Use:         "version",
		Short:       "Print the version and the supported client versions",
		Args:        flagset.NoArgs(),
		Annotations: flagset.WithoutSettings(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			write := func(w io.Writer, format string, _ layout.Options) error { return printVersion(w, format, env.Version) }
			return output.WriteTargets(cmd.Context(), env, outputs, write, func(output.Target) layout.Options { return layout.Options{} })
		},
	}
	output.TextOrJSONVar(cmd, &outputs, "text")
	return cmd
}

func printVersion(w io.Writer, format string, v console.Version) error {
	grpc := grpclib.Versions()
	if format == "json" {
		enc := json.NewEncoder(w)
		enc.SetIndent("", "  ")
		return enc.Encode(struct {
			FormatVersion string   `json:"format_version"`
			Version       string   `json:"version"`
			Commit        string   `json:"commit,omitempty"`
			Date          string   `json:"date,omitempty"`
			Go            string   `json:"go"`
			Platform      string   `json:"platform"`
			Envoy         []string `json:"envoy"`
			GRPC          string   `json:"grpc"`
			GRPCJava      string   `json:"grpc_java"`
			GRPCCore      string   `json:"grpc_core"`
		}{
			"1", v.Number, v.Commit, v.Date, runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH, fileflags.EnvoyVersions(),
			grpc[diag.GRPCGo], grpc[diag.GRPCJava], grpc[diag.GRPCCore],
		})
	}
	commit := ""
	if v.Commit != "" {
		commit = fmt.Sprintf("commit %.8s, ", v.Commit)
	}
	_, err := fmt.Fprintf(w, "edsctl %s (%sEnvoy 1.%d to 1.%d, grpc-go %s, grpc-java %s, grpc-core %s)\n",
		v.Number, commit, envoyapi.OldestEnvoy, envoyapi.NewestEnvoy, grpc[diag.GRPCGo], grpc[diag.GRPCJava], grpc[diag.GRPCCore])
	return err
}

// BuildVersion is the version that the linker was told, else that of the module's build information.
func BuildVersion(linked string) console.Version {
	v := console.Version{Number: "devel"}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	if linked != "" {
		v.Number = strings.TrimPrefix(linked, "v")
	} else if number := strings.TrimPrefix(info.Main.Version, "v"); number != "" && number != "(devel)" {
		v.Number = number
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Commit = s.Value
		case "vcs.time":
			v.Date = s.Value
		}
	}
	return v
}
