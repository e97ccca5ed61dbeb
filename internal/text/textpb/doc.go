// Package textpb reads text protobuf with the position of each field, and writes it reproducibly. prototext does neither.
package textpb
