package hoststatus

import (
	"fmt"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// tableStart matches the header of istioctl's table, or a row whose header was removed by grep.
var tableStart = lazy.Regexp(`^(ENDPOINT\W+STATUS\W+OUTLIER\WCHECK\W+CLUSTER.*|\S+:\S+\s+[A-Z]+\s+(OK|FAILED)\s+\S+)$`)

// parseTable reads the table printed by "istioctl proxy-config endpoints".
func parseTable(src []byte) (*Report, error) {
	b := newBuilder()
	b.report.HealthOnly = true
	rows := tableParser{b, map[[2]string]int{}}
	if err := b.read(src, rows.parseRow); err != nil {
		return nil, err
	}
	return b.report, nil
}

type tableParser struct {
	*builder
	lines map[[2]string]int // the latest line of each cluster and address
}

func (b tableParser) parseRow(line string) error {
	cells := strings.Fields(line)
	if cells[0] == "ENDPOINT" {
		return nil
	}
	if len(cells) < 4 {
		return fmt.Errorf("expected 4 columns (ENDPOINT, STATUS, OUTLIER CHECK, CLUSTER), found %d", len(cells))
	}
	status, ok := corev3.HealthStatus_value[cells[1]]
	if !ok {
		return fmt.Errorf("unknown health status %q", cells[1])
	}
	if cells[2] != "OK" && cells[2] != "FAILED" {
		return fmt.Errorf("invalid outlier check %q: expected OK or FAILED", cells[2])
	}
	cluster := strings.Join(cells[3:], " ")
	// Only in adjacent rows does a repeated address pass for one that the cluster lists twice.
	if previous := b.lines[[2]string{cluster, cells[0]}]; previous > 0 && previous != b.line-1 {
		return repeated(cells[0])
	}
	b.lines[[2]string{cluster, cells[0]}] = b.line
	host, err := b.addHost(cluster, cells[0])
	if err != nil {
		return err
	}
	host.HealthStatus = &adminv3.HostHealthStatus{EdsHealthStatus: corev3.HealthStatus(status), FailedOutlierCheck: cells[2] == "FAILED"}
	return nil
}
