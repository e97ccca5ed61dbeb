package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// listOptions are the flags with which create and sync read a list of hosts.
type listOptions struct {
	slice author.SliceOptions
	kube  *connect.KubeFlags
}

// bind declares the flags. Their descriptions start with prefix, and typedSources have addresses of several types.
func (o *listOptions) bind(cmd *cobra.Command, prefix, typedSources string) {
	fs := cmd.Flags()
	o.kube = connect.BindKubeFlags(fs)
	fs.StringVar(&o.slice.Service, "service", "", prefix+"use the rows or slices of this service: NAME or NAMESPACE/NAME")
	fs.StringVar(&o.slice.Port, "port", "", prefix+"port for addresses without one; for EndpointSlices, the name or number of the port to use")
	flagset.EnumVar(cmd, &o.slice.AddressType, "address-type", "", []string{"ipv4", "ipv6", "fqdn", "all"}, prefix+"address type to use from "+typedSources)
}

// readSource returns the contents of a file, standard input or a k8s:// source.
func (o *listOptions) readSource(ctx context.Context, env *console.Process, name string, maxBytes int64) ([]byte, error) {
	if source.IsKubernetes(name) {
		return o.kube.Session(env).EndpointSlices(ctx, name)
	}
	return flagset.ReadNamed(ctx, env, name, maxBytes)
}

// readList reads a list in any of its formats.
func (o *listOptions) readList(ctx context.Context, env *console.Process, name string, maxBytes int64) (list *hostlist.List, isSlices bool, err error) {
	data, err := o.readSource(ctx, env, name, maxBytes)
	if err != nil {
		return nil, false, err
	}
	list, isSlices, err = rewrite.ReadList(listName(name), data, o.slice)
	if err != nil {
		return nil, false, hint.With(err, sliceHint(err)...)
	}
	return list, isSlices, nil
}

const needsServices = "requires EndpointSlices, or a table with a service column"

// tableService returns the service whose rows are to be selected. EndpointSlices are selected as they are read.
func (o *listOptions) tableService(list *hostlist.List) string {
	if list.HasServices {
		return o.slice.Service
	}
	return ""
}

// listName is how messages name a list.
func listName(name string) string {
	if name == "-" {
		return input.Stdin
	}
	return name
}

// sliceHint names the flag that makes a choice.
func sliceHint(err error) []string {
	var choice *author.ChoiceError
	if !errors.As(err, &choice) {
		return nil
	}
	return []string{fmt.Sprintf("choose one with --%s", choice.What)}
}
