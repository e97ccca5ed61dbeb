// Package kube reads from a Kubernetes cluster: the admin pages of proxies through port forwarding, EndpointSlices, and
// the objects that Istio translates. It changes nothing.
//
// client-go supplies the kubeconfig, the credentials and the transports. Its generated clients and k8s.io/api are not
// linked, because their size and initialization would slow down every command.
package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/live/source"
)

// Config selects a cluster in the way that kubectl does.
type Config struct {
	Kubeconfig string // empty for $KUBECONFIG, then ~/.kube/config, then the account of the pod that edsctl runs in
	Context    string // empty for the current one
	Getenv     func(string) string
	UserAgent  string
	Timeout    time.Duration // for each request
}

// Cluster is a Kubernetes API server. It is safe for concurrent use.
type Cluster struct {
	config   *rest.Config
	context  string // of the kubeconfig; empty inside a pod
	base     *url.URL
	api      *http.Client
	upgrades *http.Client // limited to HTTP/1.1, because HTTP/2 cannot switch protocols
	timeout  time.Duration
}

// Open reads the kubeconfig. It does not connect.
func Open(config Config) (*Cluster, error) {
	c := &Cluster{timeout: config.Timeout}
	var err error
	c.config, c.context, err = config.load()
	if err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	c.config.UserAgent = config.UserAgent
	http1 := rest.CopyConfig(c.config)
	http1.NextProtos = []string{"http/1.1"}
	var errs [3]error
	c.base, _, errs[0] = rest.DefaultServerUrlFor(c.config)
	c.api, errs[1] = httpClient(c.config)
	c.upgrades, errs[2] = httpClient(http1)
	if err := cmp.Or(errs[:]...); err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	return c, nil
}

// load also returns the name of the context.
func (c Config) load() (*rest.Config, string, error) {
	rules := &clientcmd.ClientConfigLoadingRules{ExplicitPath: c.Kubeconfig, Precedence: filepath.SplitList(c.Getenv("KUBECONFIG"))}
	if home := cmp.Or(c.Getenv("HOME"), c.Getenv("USERPROFILE")); len(rules.Precedence) == 0 && home != "" {
		rules.Precedence = []string{filepath.Join(home, ".kube", "config")}
	}
	merged, err := rules.Load()
	switch {
	case err != nil:
		return nil, "", err
	case !clientcmdapi.IsConfigEmpty(merged) || c.Context != "":
	case c.Kubeconfig == "" && c.Getenv("KUBERNETES_SERVICE_HOST") != "":
		config, err := rest.InClusterConfig()
		return config, "", err
	default:
		return nil, "", hint.Errorf("no cluster is configured; set KUBECONFIG or pass --kubeconfig")
	}
	name := cmp.Or(c.Context, merged.CurrentContext)
	switch {
	case name == "":
		return nil, "", hint.Errorf("no current context is set; pass --context")
	case merged.Contexts[name] == nil:
		return nil, "", fmt.Errorf("context %q does not exist", name)
	}
	config, err := clientcmd.NewNonInteractiveClientConfig(*merged, c.Context, &clientcmd.ConfigOverrides{}, nil).ClientConfig()
	return config, name, err
}

// httpClient returns a client that follows no redirects, since it would send the credentials along.
func httpClient(config *rest.Config) (*http.Client, error) {
	transport, err := rest.TransportFor(config)
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}, err
}

// resource is a kind of object in the API.
type resource struct {
	groupVersion string // "v1" or "apps/v1"
	name         string // "pods"
}

// url returns the address of a collection, or with names that of an object or its subresource.
func (c *Cluster) url(r resource, namespace string, names ...string) *url.URL {
	prefix := "api"
	if strings.Contains(r.groupVersion, "/") {
		prefix = "apis"
	}
	if namespace != "" {
		namespace = "namespaces/" + namespace
	}
	u := *c.base
	u.Path = path.Join("/", u.Path, prefix, r.groupVersion, namespace, r.name, path.Join(names...))
	return &u
}

// get decodes one object into out.
func (c *Cluster) get(ctx context.Context, r resource, namespace, name string, out any) error {
	if err := c.request(ctx, c.url(r, namespace, name), out); err != nil {
		return fmt.Errorf("get %s: %w", r.name, err)
	}
	return nil
}

// pageSize is the number of objects in one response, as in kubectl.
const pageSize = 500

// list returns all objects that match a label selector, which may be empty.
func list[T any](ctx context.Context, c *Cluster, r resource, namespace, selector string) ([]T, error) {
	u, query := c.url(r, namespace), url.Values{"limit": {strconv.Itoa(pageSize)}}
	if selector != "" {
		query.Set("labelSelector", selector)
	}
	var all []T
	for {
		var page struct {
			Metadata struct{ Continue string }
			Items    []T
		}
		u.RawQuery = query.Encode()
		if err := c.request(ctx, u, &page); err != nil {
			return nil, fmt.Errorf("list %s: %w", r.name, err)
		}
		all = append(all, page.Items...)
		switch page.Metadata.Continue {
		case "":
			return all, nil
		case query.Get("continue"):
			return nil, fmt.Errorf("list %s: the server returned the same page twice", r.name)
		}
		query.Set("continue", page.Metadata.Continue)
	}
}

// request decodes the response to a GET request into out.
func (c *Cluster) request(ctx context.Context, u *url.URL, out any) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	// The time starts with the connection, because a credential plugin may wait for the user to log in before that.
	timer := time.AfterFunc(c.timeout, func() { cancel(source.Unanswered("no answer within %s", c.timeout)) })
	timer.Stop()
	defer timer.Stop()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GetConn: func(string) { timer.Reset(c.timeout) }})
	resp, err := c.send(ctx, c.api, http.MethodGet, u, http.Header{"Accept": {"application/json"}}, http.StatusOK)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	if err := json.NewDecoder(resp.Body).Decode(out); err != nil {
		return fmt.Errorf("read the response of %s: %w", c.base.Host, cmp.Or(context.Cause(ctx), err))
	}
	return nil
}

// maxAttempts bounds the repetitions of a request that an overloaded server turns away.
const maxAttempts = 4

// send makes a request without a body. A status other than want is a *statusError.
func (c *Cluster) send(ctx context.Context, client *http.Client, method string, u *url.URL, header http.Header, want int) (*http.Response, error) {
	for attempt := 1; ; attempt++ {
		resp, err := client.Do((&http.Request{Method: method, URL: u, Header: header}).WithContext(ctx))
		if err != nil { // a *url.Error, whose URL would only add noise
			return nil, fmt.Errorf("API server %s: %w", c.base.Host, cmp.Or(context.Cause(ctx), errors.Unwrap(err)))
		}
		if resp.StatusCode == want {
			return resp, nil
		}
		err = newStatusError(resp)
		seconds, noDelay := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 6)
		if resp.StatusCode != http.StatusTooManyRequests || noDelay != nil || attempt == maxAttempts {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(time.Duration(seconds) * time.Second):
		}
	}
}

// statusError is a response other than the expected one.
type statusError struct {
	code    int
	message string // empty unless the body is a Kubernetes Status; any other body could hold anything
}

func newStatusError(resp *http.Response) error {
	defer func() { _ = resp.Body.Close() }()
	var status struct{ Kind, Message string }
	if json.NewDecoder(io.LimitReader(resp.Body, 1<<16)).Decode(&status) != nil || status.Kind != "Status" {
		status.Message = ""
	}
	return &statusError{resp.StatusCode, status.Message}
}

func (e *statusError) Error() string {
	if e.code == http.StatusUnauthorized {
		return "the API server does not accept the credentials; log in again"
	}
	return cmp.Or(e.message, fmt.Sprintf("HTTP %d %s", e.code, http.StatusText(e.code)))
}

// statusOf returns the HTTP status that caused err, or 0.
func statusOf(err error) int {
	if failed, ok := errors.AsType[*statusError](err); ok {
		return failed.code
	}
	return 0
}
