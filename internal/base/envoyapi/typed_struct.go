package envoyapi

import (
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"
)

// TypedStruct is the message of that name in either the xds or the udpa package.
type TypedStruct interface {
	GetTypeUrl() string
	GetValue() *structpb.Struct
}

// Settings returns the message in an Any, also if a TypedStruct stands for it. It is nil if the message cannot be read.
func Settings(packed *anypb.Any) proto.Message {
	if packed == nil {
		return nil
	}
	config, err := Unpack(packed)
	if err != nil {
		return nil
	}
	return FromTypedStruct(config)
}

// FromTypedStruct returns the message that a TypedStruct stands for, without unknown fields, or nil if it cannot be read. Other
// messages are unchanged.
func FromTypedStruct(config proto.Message) proto.Message {
	wrapper, isWrapper := config.(TypedStruct)
	if !isWrapper {
		return config
	}

	kind, err := Types.FindMessageByURL(wrapper.GetTypeUrl())
	if err != nil {
		return nil
	}
	text, err := protojson.Marshal(wrapper.GetValue())
	if err != nil {
		return nil
	}

	content := kind.New().Interface()
	if err := (protojson.UnmarshalOptions{Resolver: Types, DiscardUnknown: true}).Unmarshal(text, content); err != nil {
		return nil
	}
	return content
}
