package whatif

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// RouteFlags are the flags that make a simulation start at a listener instead of a cluster.
type RouteFlags struct {
	Route, method, Listener string
	requestHeaders          []string
	AllRoutes               bool
}

func (o *RouteFlags) Bind(cmd *cobra.Command) {
	o.BindRequest(cmd)
	cmd.Flags().BoolVar(&o.AllRoutes, "routes", false, "simulate every route and TCP proxy")
	cmd.Flags().StringVar(&o.Listener, "listener", "", "`NAME`, address or port of the listener for --route or --routes")
}

func (o *RouteFlags) BindRequest(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.Route, "route", "", "follow a request for `HOST/PATH` from the listener to the endpoints; /PATH is enough for one virtual host")
	flags.StringVar(&o.method, "method", "GET", "HTTP `METHOD` of the --route request")
	// Headers are parsed later, because the error for a flag's value would print it, and it may be a credential.
	flagset.ListVar(flags, &o.requestHeaders, "request-header", "NAME=VALUE", "header of the --route request (repeatable)", func(s string) (string, error) { return s, nil })
	flagset.HasCommas(flags, "request-header")
}

// UsesRoutes reports whether any of the flags is set.
func (o *RouteFlags) UsesRoutes() bool {
	return o.Route != "" || o.AllRoutes || o.Listener != "" || o.DescribesRequest()
}

func (o *RouteFlags) DescribesRequest() bool { return o.method != "GET" || len(o.requestHeaders) > 0 }

// CheckHeader refuses a --header that no server would get, because it was then meant for the request of --route.
func (o *RouteFlags) CheckHeader(flags *pflag.FlagSet, onlyFiles bool) error {
	if o.Route == "" || !onlyFiles {
		return nil
	}
	return flagset.RefuseFlags(flags, "is sent only to servers; use --request-header for a header of the --route request", "header")
}

func (o *RouteFlags) ParseRequest() (*route.Request, error) {
	r, err := route.ParseRequest(o.Route)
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
