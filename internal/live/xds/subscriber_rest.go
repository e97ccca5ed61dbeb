package xds

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
)

// polls makes the REST requests of a Subscriber. They run in the background like streams, so that a slow reply is not lost
// when a call of Receive gives up.
type polls struct {
	options Options
	client  *http.Client
	base    string
	inbox   chan<- incoming
	running sync.WaitGroup
	cancels []context.CancelFunc
}

func newPolls(ctx context.Context, o Options, inbox chan<- incoming) (*polls, error) {
	client, base, err := o.Dial.httpClient(ctx)
	return &polls{options: o, client: client, base: base, inbox: inbox}, err
}

// start polls once, and passes the result to the inbox.
func (p *polls) start(ctx context.Context, typeURL string, names []string) {
	ctx, cancel := context.WithCancel(ctx)
	p.cancels = append(p.cancels, cancel)
	p.running.Go(func() {
		in := incoming{link: &link{method: p.options.restURL(p.base, typeURL)}}
		if len(names) == 0 {
			in.resp, in.err = p.poll(ctx, typeURL, nil)
		} else {
			in.resp, in.err = p.pollEach(ctx, typeURL, names)
		}
		select {
		case p.inbox <- in:
		case <-ctx.Done():
		}
	})
}

func (p *polls) poll(ctx context.Context, typeURL string, names []string) (*response, error) {
	o := p.options
	request := (&pollState{typeURL: typeURL}).request(o.Node, names)
	answer, err := o.Dial.post(ctx, p.client, o.restURL(p.base, typeURL), request, newRESTReader(o, typeURL, false))
	if err != nil {
		return nil, err
	}
	if answer == nil { // not modified, although the request has no version
		answer = &body{DiscoveryResponse: &discoveryv3.DiscoveryResponse{}}
	}
	return answer.response(typeURL), nil
}

// pollEach makes a request for each name, as Envoy does, and joins the responses.
func (p *polls) pollEach(ctx context.Context, typeURL string, names []string) (*response, error) {
	joined := fromSotW(&discoveryv3.DiscoveryResponse{TypeUrl: typeURL})
	for _, name := range names {
		r, err := p.poll(ctx, typeURL, []string{name})
		if failed, ok := errors.AsType[*StreamError](err); ok && failed.HTTP == http.StatusNotFound {
			joined.errors = append(joined.errors, NamedError{name, codes.NotFound, failed.Error()})
			continue
		}
		if err != nil {
			return nil, err
		}
		joined.version = r.version
		if i := slices.IndexFunc(r.items, func(item Resource) bool { return item.Name == name }); i >= 0 {
			rejectIfNotAlone(&r.items[i], typeURL, len(r.items))
			joined.items = append(joined.items, r.items[i])
		}
	}
	return joined, nil
}

// rejectIfNotAlone records that Envoy rejects a polled route configuration that comes with others.
func rejectIfNotAlone(item *Resource, typeURL string, count int) {
	if typeURL != routesURL || count == 1 || item.FromJSON == nil {
		return
	}
	item.FromJSON.Problems = append(item.FromJSON.Problems, diag.Problem{
		Rule: "config-file-invalid", Path: diag.Path{}.Field("name"),
		Message: fmt.Sprintf("a REST response must contain one route configuration, not %d", count),
		Hint:    "return only the one that the request's resource_names asks for",
		Envoy:   diag.Override{Message: fmt.Sprintf("Unexpected RDS resource length: %d", count)},
	})
}

func (p *polls) close() {
	for _, cancel := range p.cancels {
		cancel()
	}
	p.running.Wait()
	p.client.CloseIdleConnections()
}
