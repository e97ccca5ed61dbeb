package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

const patience = 2 * time.Minute // for a loaded machine

// proxy is a running Envoy whose listener is the Unix socket in.sock of its folder.
type proxy struct {
	*envoyrun.Process
	client *http.Client
}

// startProxy runs Envoy on the file envoy.yaml of a folder, and waits until it serves. The caller must call Stop.
func startProxy(ctx context.Context, envoy, dir string) (*proxy, error) {
	process, err := envoyrun.Start(ctx, envoy, dir, "envoy.yaml", "warn")
	if err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return dialWhenListening(ctx, filepath.Join(dir, "in.sock"))
	}
	p := &proxy{process, &http.Client{Timeout: patience, Transport: &http.Transport{DialContext: dial, DisableCompression: true}}}
	if err := p.WaitFor(patience, func() bool { return strings.Contains(p.page(ctx, "/ready"), "LIVE") }); err != nil {
		p.Stop()
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	return p, nil
}

// startHosts answers every request to some Unix sockets of a folder with status 200.
func startHosts(dir string, sockets ...string) (stop func(), _ error) {
	hosts := &http.Server{ReadHeaderTimeout: patience, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	stop = func() { _ = hosts.Close() } // nothing depends on it any more
	for _, socket := range sockets {
		l, err := net.Listen("unix", filepath.Join(dir, socket))
		if err != nil {
			stop()
			return nil, err
		}
		go func() { _ = hosts.Serve(l) }() // it ends with Close
	}
	return stop, nil
}

// page returns a page of the admin interface, or "" while there is none.
func (p *proxy) page(ctx context.Context, path string) string {
	if p.Admin() == "" {
		return ""
	}
	_, body, _ := get(ctx, http.DefaultClient, http.MethodGet, "http://"+p.Admin()+path, nil) // the callers poll
	return body
}

// get sends a request, and returns the response with its body.
func get(ctx context.Context, client *http.Client, method, url string, header http.Header) (*http.Response, string, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return nil, "", err
	}
	if header != nil {
		request.Header = header
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = response.Body.Close() }() // it has been read
	body, err := io.ReadAll(response.Body)
	return response, string(body), err
}

// writeFiles creates a folder with files, given by their names.
func writeFiles(dir string, files map[string]string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
