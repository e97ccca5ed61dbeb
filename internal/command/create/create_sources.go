package create

import (
	"context"
	"errors"
	"fmt"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

// gathered is what the flags and the sources of create have supplied.
type gathered struct {
	author.Creation
	origins map[*endpointv3.LbEndpoint]string // FILE:LINE of the endpoints that come from tables
	// described are the hosts of the command line and of tables, whose settings wait until their surroundings are known.
	described []*hostlist.Host
	// fileAsHost is a host of the command line that is also the name of a file. That matters only if the host is refused.
	fileAsHost string
}

// readHosts returns the hosts of the command line: the arguments after the name, and then those of --endpoint.
func (o *createOptions) readHosts(args []string) ([]*hostlist.Host, error) {
	if len(args) < 2 {
		return o.endpoints, nil
	}
	if address, _, _ := strings.Cut(args[0], ","); hostlist.IsIP(address) {
		return nil, exit.WithUsage(fmt.Errorf("the first argument is the assignment's name, but %q is an address", args[0]))
	}

	var hosts []*hostlist.Host
	for _, arg := range args[1:] {
		host, err := parseHost(arg)
		if errors.Is(err, hostlist.ErrAddressForm) && !isFile(arg) {
			return nil, exit.WithUsage(err)
		}
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, host)
	}
	return append(hosts, o.endpoints...), nil
}

// gatherHosts adds the hosts of the command line. One without a port gets that of --port, or else that of the others.
func (o *createOptions) gatherHosts(c *gathered, given []*hostlist.Host) error {
	if o.Slice.Port != "" {
		if err := (&hostlist.List{Hosts: given}).FillPort(o.Slice.Port); err != nil {
			return hint.With(err, c.portHint())
		}
	}
	hosts, err := rewrite.WithSharedPort(given)
	if err != nil {
		return hint.With(err, c.portHint())
	}
	for _, h := range hosts {
		c.addHost(h)
	}
	return nil
}

func (c *gathered) addHost(h *hostlist.Host) {
	c.described = append(c.described, h)
	c.Endpoints = append(c.Endpoints, rewrite.SpecOf(h, h.Endpoint))
}

// gather collects the endpoints of all sources, in the order of the flags' kinds.
func (o *createOptions) gather(cmd *cobra.Command, env *console.Process, args []string, hosts []*hostlist.Host) (*gathered, error) {
	c := &gathered{
		Creation:   author.Creation{Drops: o.drops, LocalityWeights: o.weights},
		origins:    map[*endpointv3.LbEndpoint]string{},
		fileAsHost: findFile(hosts),
	}
	if len(args) > 0 {
		c.Name = args[0]
	}
	if cmd.Flags().Changed("overprovisioning-factor") {
		c.Overprovision = &o.overprovision
	}

	if err := o.gatherHosts(c, hosts); err != nil {
		return nil, exit.UsageError(fmt.Errorf("create: %w", err))
	}
	for _, name := range o.tables {
		if err := o.gatherList(cmd, env, c, name); err != nil {
			return nil, err
		}
	}
	if err := o.gatherSlices(cmd, env, c); err != nil {
		return nil, err
	}
	return c, o.gatherDNS(cmd.Context(), c)
}

func (o *createOptions) gatherList(cmd *cobra.Command, env *console.Process, c *gathered, name string) error {
	list, isSlices, err := o.ReadList(cmd.Context(), env, name, o.maxBytes)
	if err != nil {
		return err
	}
	name = editing.ListName(name)
	if !isSlices && !list.HasServices && len(o.slices) == 0 {
		if err := flagset.RefuseFlags(cmd.Flags(), editing.NeedsServices, "service"); err != nil {
			return err
		}
	}

	list, err = list.Select(o.TableService(list), c.Name)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, note := range list.Notes.Format(nil) {
		console.PrintLine(env.Stderr, "note: %s: %s", name, note)
	}
	if err := list.FillPort(""); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	switch {
	case len(list.Hosts) > 0 || isSlices:
	case list.HasHeader:
		console.PrintLine(env.Stderr, "note: %s: the table has a header but no endpoints", name)
	default:
		return fmt.Errorf("%s: the table is empty", name)
	}
	for _, h := range list.Hosts {
		if h.Line > 0 {
			c.origins[h.Endpoint] = fmt.Sprintf("%s:%d", name, h.Line)
		}
		c.addHost(h)
	}
	return nil
}

func (o *createOptions) gatherSlices(cmd *cobra.Command, env *console.Process, c *gathered) error {
	if len(o.slices) == 0 {
		return nil
	}
	var texts []author.SliceText
	for _, name := range o.slices {
		data, err := o.ReadSource(cmd.Context(), env, name, o.maxBytes)
		if err != nil {
			return err
		}
		texts = append(texts, author.SliceText{Name: name, Data: data})
	}
	found, err := author.ReadSlices(texts, o.Slice)
	if err != nil {
		return hint.With(err, editing.SliceHint(err)...)
	}
	for _, note := range found.Notes {
		console.PrintNote(env.Stderr, note)
	}
	if c.Name == "" {
		c.Name = found.Service
	}
	c.Endpoints = append(c.Endpoints, found.Endpoints...)
	return nil
}

func (o *createOptions) gatherDNS(ctx context.Context, c *gathered) error {
	if len(o.hosts) == 0 && len(o.services) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	dns := author.NewDNS(o.dnsServer, o.Slice.AddressType)
	for _, host := range o.hosts {
		found, err := dns.Hosts(ctx, host)
		if err != nil {
			return fmt.Errorf("create: %w", err)
		}
		c.Endpoints = append(c.Endpoints, found...)
	}
	for _, name := range o.services {
		found, err := dns.Services(ctx, name)
		if err != nil {
			return fmt.Errorf("create: %w", err)
		}
		c.Endpoints = append(c.Endpoints, found...)
	}
	return nil
}
