package envoyapi

import "google.golang.org/protobuf/proto"

// Within returns the messages of type T in m, at any depth and also inside an Any of a known type.
func Within[T any](m proto.Message) (found []T) {
	Walk(m, nil, func(v Visit) bool {
		if t, ok := v.Message.(T); ok {
			found = append(found, t)
		}
		return true
	})
	return found
}
