package decode

import (
	"regexp"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

func TestSuccessorsMatchTheAPI(t *testing.T) {
	deprecated := map[string]bool{}
	current := map[string]bool{}
	for m := range protoregistry.GlobalTypes.RangeMessages {
		md := m.Descriptor()
		if md.ParentFile().Package().Name() != protoreflect.Name("v3") {
			continue
		}
		current[string(md.Name())] = true
		for i := range md.Fields().Len() {
			fd := md.Fields().Get(i)
			if fd.Options().(*descriptorpb.FieldOptions).GetDeprecated() {
				deprecated[string(md.Name()+"."+fd.Name())] = true
			} else {
				current[string(fd.Name())] = true
			}
		}
	}
	names := regexp.MustCompile(`[a-z]+_[a-z_]+|[A-Z][a-z]\w+`)
	for field, advice := range successors {
		if !deprecated[field] {
			t.Errorf("%s is not a deprecated field", field)
		}
		for _, name := range names.FindAllString(advice, -1) {
			if !current[name] {
				t.Errorf("%s: %s is unknown or deprecated", field, name)
			}
		}
	}
}
