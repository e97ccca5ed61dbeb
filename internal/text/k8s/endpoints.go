package k8s

import (
	"slices"
	"strings"
)

// EndpointsBody is a v1 Endpoints object without its header. It has neither zones nor terminating pods.
type EndpointsBody struct {
	Subsets []struct {
		Addresses         []address      `json:"addresses"`
		NotReadyAddresses []address      `json:"notReadyAddresses"`
		Ports             []EndpointPort `json:"ports"`
	} `json:"subsets"`
}

type address struct {
	IP        string     `json:"ip"`
	TargetRef *Reference `json:"targetRef"`
}

// Slices returns a slice for each subset and address type, as Kubernetes mirrors them.
func (e *EndpointsBody) Slices() []SliceBody {
	var out []SliceBody
	for _, subset := range e.Subsets {
		for _, addressType := range []string{"IPv4", "IPv6"} {
			slice := SliceBody{AddressType: addressType, Ports: subset.Ports}
			for i, a := range slices.Concat(subset.Addresses, subset.NotReadyAddresses) {
				if AddressType(a.IP) == addressType {
					conditions := Conditions{Ready: new(i < len(subset.Addresses)), Terminating: new(false)}
					endpoint := Endpoint{Addresses: []string{a.IP}, Conditions: conditions, TargetRef: a.TargetRef}
					slice.Endpoints = append(slice.Endpoints, endpoint)
				}
			}
			if len(slice.Endpoints) > 0 {
				out = append(out, slice)
			}
		}
	}
	return out
}

// AddressType returns the type of the slice that an IP address belongs in.
func AddressType(ip string) string {
	if strings.Contains(ip, ":") {
		return "IPv6"
	}
	return "IPv4"
}
