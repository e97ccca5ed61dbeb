package cli

import (
	"context"
	"errors"
	"fmt"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
)

// gather collects the endpoints of all sources, in the order of the flags' kinds.
func (o *createOptions) gather(cmd *cobra.Command, env *Env, c *author.Creation) error {
	c.Endpoints = o.endpoints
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
		c.Endpoints = append(c.Endpoints, &author.EndpointSpec{Endpoint: h.Endpoint, Place: author.Place(h.Place), LocalityWeight: h.LocalityWeight})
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
