package main

import (
	"errors"
	"io"
	"net/http"
	"sync"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	_ "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3" // found in config dumps
)

// readAdmins downloads and decodes two pages of each admin interface, as many at a time as edsctl status.
func readAdmins(urls []string) error {
	errs, slots := make([]error, len(urls)), make(chan struct{}, 8)
	var wg sync.WaitGroup
	for i, url := range urls {
		slots <- struct{}{}
		wg.Go(func() {
			errs[i] = errors.Join(download(url+"/config_dump?include_eds", &adminv3.ConfigDump{}), download(url+"/clusters?format=json", &adminv3.Clusters{}))
			<-slots
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

func download(url string, m proto.Message) error {
	resp, err := http.Get(url)
	if err != nil {
		return err
	}
	data, err := io.ReadAll(resp.Body)
	return errors.Join(err, resp.Body.Close(), protojson.Unmarshal(data, m))
}
