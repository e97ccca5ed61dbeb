package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// routeOptions are the flags that make a simulation start at a listener instead of a cluster.
type routeOptions struct {
	route, method, listener string
	requestHeaders          []string
	allRoutes               bool
}

func (o *routeOptions) bind(cmd *cobra.Command) {
	o.bindRequest(cmd)
	cmd.Flags().BoolVar(&o.allRoutes, "routes", false, "simulate every route and TCP proxy")
	cmd.Flags().StringVar(&o.listener, "listener", "", "`NAME`, address or port of the listener for --route or --routes")
}

func (o *routeOptions) bindRequest(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.route, "route", "", "follow a request for `HOST/PATH` from the listener to the endpoints; /PATH is enough for one virtual host")
	flags.StringVar(&o.method, "method", "GET", "HTTP `METHOD` of the --route request")
	// Headers are parsed later, because the error for a flag's value would print it, and it may be a credential.
	flagset.ListVar(flags, &o.requestHeaders, "request-header", "NAME=VALUE", "header of the --route request (repeatable)", func(s string) (string, error) { return s, nil })
	flagset.HasCommas(flags, "request-header")
}

// usesRoutes reports whether any of the flags is set.
func (o *routeOptions) usesRoutes() bool {
	return o.route != "" || o.allRoutes || o.listener != "" || o.describesRequest()
}

func (o *routeOptions) describesRequest() bool { return o.method != "GET" || len(o.requestHeaders) > 0 }

// checkHeader refuses a --header that no server would get, because it was then meant for the request of --route.
func (o *routeOptions) checkHeader(flags *pflag.FlagSet, onlyFiles bool) error {
	if o.route == "" || !onlyFiles {
		return nil
	}
	return flagset.RefuseFlags(flags, "is sent only to servers; use --request-header for a header of the --route request", "header")
}

func (o *routeOptions) parseRequest() (*route.Request, error) {
	r, err := route.ParseRequest(o.route)
	if err != nil {
		return nil, exit.Usagef("--route: %w", err)
	}
	if r.Method, err = route.ParseMethod(o.method); err != nil {
		return nil, exit.Usagef("--method: %w", err)
	}
	for _, text := range o.requestHeaders {
		header, err := route.ParseHeader(text)
		if err != nil {
			return nil, exit.Usagef("--request-header: %w", err)
		}
		r.Headers = append(r.Headers, header)
	}
	return &r, nil
}
