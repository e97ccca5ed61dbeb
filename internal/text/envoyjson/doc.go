// Package envoyjson interprets the nodes of a YAML or JSON document as the JSON values that Envoy passes to protobuf.
package envoyjson
