package source

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/connfail"
)

// FirstReachable returns the index of the first target that accepts a connection, or -1. One behind a web proxy counts as
// reachable, because it must not be contacted directly.
func FirstReachable(ctx context.Context, targets []string, connectTimeout time.Duration) int {
	limit := cmp.Or(connectTimeout, 10*time.Second)
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/time.Duration(len(targets)+1)) // one share is for the request
	}

	return slices.IndexFunc(targets, func(target string) bool {
		if hasWebProxy(target) {
			return true
		}

		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		conn, err := dialDirectly(ctx, target)
		if err != nil {
			return false
		}
		greetsWithHTTP2(conn, greetingWait) // closing with an unread greeting would reset the connection
		_ = conn.Close()
		return true
	})
}

func hasWebProxy(target string) bool {
	return connfail.WebProxy("https", target) != nil || connfail.WebProxy("http", target) != nil
}

func dialDirectly(ctx context.Context, target string) (net.Conn, error) {
	if path, ok := strings.CutPrefix(target, "unix:"); ok {
		return new(net.Dialer).DialContext(ctx, "unix", strings.TrimPrefix(path, "//"))
	}
	return new(net.Dialer).DialContext(ctx, "tcp", target)
}
