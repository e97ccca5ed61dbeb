package xds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"google.golang.org/grpc/codes"
)

// GetAdmin returns one page of Envoy's admin interface, such as "/clusters?format=json". It sends a single GET request,
// follows no redirects and reads at most d.MaxMsgSize bytes.
func GetAdmin(ctx context.Context, d Dial, page string) ([]byte, error) {
	get, done := d.OpenAdmin()
	defer done()
	return get(ctx, page)
}

// OpenAdmin returns a function that is like GetAdmin, but keeps its connection for the next page until done is called. Neither
// is safe for concurrent use.
func (d Dial) OpenAdmin() (get func(ctx context.Context, page string) ([]byte, error), done func()) {
	d.secrets = newSecrets(&d)
	var client *http.Client
	var base string

	get = func(ctx context.Context, page string) (data []byte, err error) {
		if client == nil {
			client, base, err = d.httpClient(ctx)
		}
		if err == nil {
			data, err = d.get(ctx, client, base, page)
		}
		return data, d.secrets.hideError(err)
	}
	return get, func() {
		if client != nil {
			client.CloseIdleConnections()
		}
	}
}

func (d *Dial) get(ctx context.Context, client *http.Client, base, page string) ([]byte, error) {
	var at progress
	req, err := http.NewRequestWithContext(at.traced(withDialDeadline(ctx), d.contact()), http.MethodGet, base+page, nil)
	if err != nil {
		return nil, err
	}
	if err := d.addHeaders(ctx, req.Header); err != nil {
		return nil, err
	}
	req.Host = cmp.Or(d.authority(), req.Host)

	resp, err := client.Do(req)
	if failed := at.unready(base + page); failed != nil && err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, failed
	}
	if err != nil {
		return nil, httpError(base+page, err)
	}
	defer func() { _ = resp.Body.Close() }()

	var data []byte
	if resp.ContentLength <= d.maxMsgSize() {
		data, err = io.ReadAll(io.LimitReader(resp.Body, d.maxMsgSize()+1))
	}

	switch {
	case resp.StatusCode != http.StatusOK:
		return nil, &StreamError{Method: base + page, Code: codes.Unknown, HTTP: resp.StatusCode, Text: d.statusText(resp, data)}
	case max(resp.ContentLength, int64(len(data))) > d.maxMsgSize():
		return nil, fmt.Errorf("%s: the response is larger than %d bytes (--max-msg-size)", req.URL.Path, d.maxMsgSize())
	case errors.Is(err, io.ErrUnexpectedEOF):
		return nil, httpError(base+page, fmt.Errorf("%s: the response was truncated after %d bytes", req.URL.Path, len(data)))
	case err != nil:
		return nil, httpError(base+page, err)
	}
	return data, nil
}
