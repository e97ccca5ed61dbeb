package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

const (
	accessLogRow  = "why on a JSON access log of 100 MB, against jq"
	rejectionsRow = "why on a log with 30,000 distinct rejections, against 3,000"
	largeLogRow   = "why on a log of 1 GB, peak memory, against 200 MB"
)

// accessLine is request number i, at 1,000 requests per second to 1,000 hosts. One in a hundred fails.
func accessLine(i int) string {
	const format = `{"authority":"shop","path":"/items/%d","method":"GET","protocol":"HTTP/1.1","bytes_sent":512,"duration":3,` +
		`"request_id":"6f1c2f0e-1111-2222-3333-%012d","user_agent":"Mozilla/5.0 (X11; Linux x86_64)","start_time":%q,` +
		`"response_code":%s,"upstream_cluster":"web%d","upstream_host":"10.0.%[5]d.%d:8080"}`
	outcome := `200,"response_flags":"-"`
	if i%101 == 0 {
		outcome = `503,"response_flags":"UF"`
	}
	start := time.Date(2026, 1, 5, 10, 0, 0, i*int(time.Millisecond), time.UTC)
	return fmt.Sprintf(format, i, i, start.Format("2006-01-02T15:04:05.000Z"), outcome, i%10, i/10%100)
}

// rejectionLines is a rejection and an update that ends it, so that why exits with 0.
func rejectionLines(i int) string {
	const header = "[2026-01-05 10:00:00.000][1][warning][config] "
	return fmt.Sprintf("%sgRPC config for type.googleapis.com/envoy.config.cluster.v3.Cluster rejected: duplicate cluster web%d found\n"+
		"%[1]scds: added/updated 1 cluster(s)", header, i)
}

func writeLog(path string, lines int, line func(int) string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	for i := range lines {
		_, _ = w.WriteString(line(i) + "\n") // Flush returns the error
	}
	return errors.Join(w.Flush(), f.Close())
}

func logRows(o options, p programs) (rows []row, err error) {
	why := func(path string) command { return command{p.edsctl, "why", path} }
	if o.wants(accessLogRow) {
		jq, err := exec.LookPath("jq")
		if err != nil {
			return nil, err
		}
		path := filepath.Join(o.dir, "access.log")
		if err := writeLog(path, 100_000_000/len(accessLine(1)), accessLine); err != nil {
			return nil, err
		}
		rows = append(rows, row{name: accessLogRow, edsctl: why(path), baseline: command{jq, "empty", path}, bar: 3})
	}
	if o.wants(rejectionsRow) {
		many, few := filepath.Join(o.dir, "many-rejections.log"), filepath.Join(o.dir, "few-rejections.log")
		err = errors.Join(writeLog(many, 30_000, rejectionLines), writeLog(few, 3000, rejectionLines))
		rows = append(rows, row{name: rejectionsRow, edsctl: why(many), baseline: why(few), bar: 12})
	}
	return rows, err
}

// largeLog measures the peak memory once, since it varies little.
func largeLog(ctx context.Context, w io.Writer, o options, p programs) (missed int, err error) {
	if !o.wants(largeLogRow) {
		return 0, nil
	}
	o.begins(largeLogRow)
	path := filepath.Join(o.dir, "large.log")
	if err := writeLog(path, 1_000_000_000/len(accessLine(1)), accessLine); err != nil {
		return 0, err
	}
	used, err := command{p.edsctl, "why", path}.run(ctx)
	if err := errors.Join(err, os.Remove(path)); err != nil {
		return 0, err
	}
	return row{name: largeLogRow}.print(w, "", used.bytes/1e6, 200, "%.0f MB", 1), nil
}
