package author

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ReadList reads a table, plain addresses or EndpointSlices. An address without a port gets options.Port, if that is set.
// isSlices tells whether the other options were used.
func ReadList(name string, data []byte, options SliceOptions) (list *hostlist.List, isSlices bool, err error) {
	list, err = hostlist.Parse(data)
	if err != nil && k8s.MentionsSlices(data) {
		list, err = readSliceList(name, data, options)
		return list, true, err
	}
	if err == nil && options.Port != "" {
		err = list.FillPort(options.Port)
	}
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", name, err)
	}
	return list, false, nil
}

func readSliceList(name string, data []byte, options SliceOptions) (*hostlist.List, error) {
	found, err := ReadSlices([]SliceText{{Name: name, Data: data}}, options)
	if err != nil {
		return nil, err
	}
	list := &hostlist.List{}
	for _, text := range found.Notes {
		list.Notes = append(list.Notes, diag.Note{Code: "slices", Text: text})
	}
	for _, spec := range found.Endpoints {
		host := &hostlist.Host{Endpoint: spec.Endpoint, Place: hostlist.Place(spec.Place)}
		host.SetHealth(spec.Endpoint.GetHealthStatus())
		list.Hosts = append(list.Hosts, host)
	}
	return list, nil
}
