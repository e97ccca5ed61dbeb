// Package decode turns a document into a protobuf message by Envoy's rules. Unlike Envoy, it continues after an error and
// reports every problem with its position.
package decode
