// Package text reads and writes formats, such as YAML, protobuf text and Kubernetes manifests. It opens no file.
package text
