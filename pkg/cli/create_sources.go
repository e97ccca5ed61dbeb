package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// readHosts adds the arguments after the name to the endpoints.
func (o *createOptions) readHosts(args []string) error {
	if len(args) < 2 {
		return nil
	}
	if address, _, _ := strings.Cut(args[0], ","); hostlist.IsIP(address) {
		return fmt.Errorf("the first argument is the assignment's name, but %q is an address", args[0])
	}
	hosts, err := parseHosts(args[1:], nil)
	o.endpoints = append(hosts, o.endpoints...)
	return err
}

// gatherHosts adds the hosts of the command line. One without a port gets that of --port, or else that of the others.
func (o *createOptions) gatherHosts(c *author.Creation) error {
	if o.slice.Port != "" {
		if err := (&hostlist.List{Hosts: o.endpoints}).FillPort(o.slice.Port); err != nil {
			return err
		}
	}
	hosts, err := rewrite.WithSharedPort(o.endpoints)
	if err != nil {
		return hint.With(err, "write it as HOST:PORT, or give --port")
	}
	for _, h := range hosts {
		o.addHost(c, h)
	}
	return nil
}

func (o *createOptions) addHost(c *author.Creation, h *hostlist.Host) {
	o.described = append(o.described, h)
	c.Endpoints = append(c.Endpoints, rewrite.SpecOf(h, h.Endpoint))
}

// gather collects the endpoints of all sources, in the order of the flags' kinds.
func (o *createOptions) gather(cmd *cobra.Command, env *Env, c *author.Creation) error {
	if err := o.gatherHosts(c); err != nil {
		return usageError(fmt.Errorf("create: %w", err))
	}
	o.origins = map[*endpointv3.LbEndpoint]string{}
	for _, name := range o.tables {
		if err := o.gatherList(cmd, env, c, name); err != nil {
			return err
		}
	}
	if err := o.gatherSlices(cmd, env, c); err != nil {
		return err
	}
	return o.gatherDNS(cmd.Context(), c)
}

func (o *createOptions) gatherList(cmd *cobra.Command, env *Env, c *author.Creation, name string) error {
	list, isSlices, err := o.readList(cmd.Context(), env, name, o.maxBytes)
	if err != nil {
		return err
	}
	name = listName(name)
	if !isSlices && !list.HasServices && len(o.slices) == 0 {
		if err := refuseFlags(cmd.Flags(), needsServices, "service"); err != nil {
			return err
		}
	}

	list, err = list.Select(o.tableService(list), c.Name)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, note := range list.Notes.Format(nil) {
		printLine(env.Stderr, "note: %s: %s", name, note)
	}
	if err := list.FillPort(""); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	switch {
	case len(list.Hosts) > 0 || isSlices:
	case list.HasHeader:
		printLine(env.Stderr, "note: %s: the table has a header but no endpoints", name)
	default:
		return fmt.Errorf("%s: the table is empty", name)
	}
	for _, h := range list.Hosts {
		if h.Line > 0 {
			o.origins[h.Endpoint] = fmt.Sprintf("%s:%d", name, h.Line)
		}
		o.addHost(c, h)
	}
	return nil
}

func (o *createOptions) gatherSlices(cmd *cobra.Command, env *Env, c *author.Creation) error {
	if len(o.slices) == 0 {
		return nil
	}
	var texts []author.SliceText
	for _, name := range o.slices {
		data, err := o.readSource(cmd.Context(), env, name, o.maxBytes)
		if err != nil {
			return err
		}
		texts = append(texts, author.SliceText{Name: name, Data: data})
	}
	found, err := author.ReadSlices(texts, o.slice)
	if err != nil {
		return hint.With(err, sliceHint(err)...)
	}
	for _, note := range found.Notes {
		printLine(env.Stderr, "note: %s", note)
	}
	if c.Name == "" {
		c.Name = found.Service
	}
	c.Endpoints = append(c.Endpoints, found.Endpoints...)
	return nil
}

// sliceHint names the flag that makes a choice.
func sliceHint(err error) []string {
	var choice *author.ChoiceError
	if !errors.As(err, &choice) {
		return nil
	}
	return []string{fmt.Sprintf("choose one with --%s", choice.What)}
}

func (o *createOptions) gatherDNS(ctx context.Context, c *author.Creation) error {
	if len(o.hosts) == 0 && len(o.services) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	dns := author.NewDNS(o.dnsServer, o.slice.AddressType)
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
