package editing

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

// ListOptions are the flags with which create and sync read a list of hosts.
type ListOptions struct {
	Slice author.SliceOptions
	kube  *connect.KubeFlags
}

// Bind declares the flags. Their descriptions start with prefix, and typedSources have addresses of several types.
func (o *ListOptions) Bind(cmd *cobra.Command, prefix, typedSources string) {
	fs := cmd.Flags()
	o.kube = connect.BindKubeFlags(fs)
	fs.StringVar(&o.Slice.Service, "service", "", prefix+"use the rows or slices of this service: NAME or NAMESPACE/NAME")
	fs.StringVar(&o.Slice.Port, "port", "", prefix+"port for addresses without one; for EndpointSlices, the name or number of the port to use")
	flagset.EnumVar(cmd, &o.Slice.AddressType, "address-type", "", []string{"ipv4", "ipv6", "fqdn", "all"}, prefix+"address type to use from "+typedSources)
}

// ReadSource returns the contents of a file, standard input or a k8s:// source.
func (o *ListOptions) ReadSource(ctx context.Context, env *console.Process, name string, maxBytes int64) ([]byte, error) {
	if source.IsKubernetes(name) {
		return o.kube.Session(env).EndpointSlices(ctx, name)
	}
	return flagset.ReadNamed(ctx, env, name, maxBytes)
}

// ReadList reads a list in any of its formats.
func (o *ListOptions) ReadList(ctx context.Context, env *console.Process, name string, maxBytes int64) (list *hostlist.List, isSlices bool, err error) {
	data, err := o.ReadSource(ctx, env, name, maxBytes)
	if err != nil {
		return nil, false, err
	}
	list, isSlices, err = author.ReadList(ListName(name), data, o.Slice)
	if err != nil {
		return nil, false, hint.With(err, SliceHint(err)...)
	}
	return list, isSlices, nil
}

const NeedsServices = "requires EndpointSlices, or a table with a service column"

// TableService returns the service whose rows are to be selected. EndpointSlices are selected as they are read.
func (o *ListOptions) TableService(list *hostlist.List) string {
	if list.HasServices {
		return o.Slice.Service
	}
	return ""
}

// ListName is how messages name a list.
func ListName(name string) string {
	if name == "-" {
		return input.Stdin
	}
	return name
}

// SliceHint names the flag that makes a choice.
func SliceHint(err error) []string {
	var choice *author.ChoiceError
	if !errors.As(err, &choice) {
		return nil
	}
	return []string{fmt.Sprintf("choose one with --%s", choice.What)}
}
