package policy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/durationpb"
)

// grpcDuration is a duration in a gRPC service config.
type grpcDuration time.Duration

// MarshalJSON writes protobuf's JSON form.
func (d grpcDuration) MarshalJSON() ([]byte, error) {
	return protojson.Marshal(durationpb.New(time.Duration(d)))
}

// UnmarshalJSON reads what grpc-go accepts, which is more than protobuf's JSON form: either side of the point may be
// empty or have a sign of its own.
func (d *grpcDuration) UnmarshalJSON(b []byte) error {
	var text string
	if err := json.Unmarshal(b, &text); err != nil {
		return err
	}
	unsigned := strings.TrimPrefix(text, "-")
	number := strings.TrimSuffix(unsigned, "s")
	whole, fraction, _ := strings.Cut(number, ".")
	seconds, wholeErr := strconv.ParseInt(cmp.Or(whole, "0"), 10, 64)
	decimals, fractionErr := strconv.ParseInt(cmp.Or(fraction, "0"), 10, 64)

	malformed := func(quoted string, reason any) error { return fmt.Errorf("malformed duration %q: %v", quoted, reason) }
	for _, defect := range []struct {
		present bool
		err     error
	}{
		{number == unsigned, malformed(text, "missing seconds unit")},
		{whole+fraction == "", malformed(unsigned, "contains no numbers")},
		{strings.Contains(fraction, "."), malformed(unsigned, "too many decimals")},
		{wholeErr != nil, malformed(unsigned, wholeErr)},
		{(&durationpb.Duration{Seconds: max(seconds, 0)}).CheckValid() != nil, fmt.Errorf("out of range: %q", unsigned)},
		{len(fraction) > 9, malformed(unsigned, "too many digits after decimal")},
		{fractionErr != nil, malformed(unsigned, fractionErr)},
	} {
		if defect.present {
			return defect.err
		}
	}
	value := durationpb.Duration{Seconds: seconds, Nanos: int32(float64(decimals) * math.Pow10(9-len(fraction)))}
	if text != unsigned {
		value.Seconds, value.Nanos = -value.Seconds, -value.Nanos
	}
	*d = grpcDuration(value.AsDuration()) // saturates
	return nil
}
