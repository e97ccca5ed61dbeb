package flagset

// CountedString is a string flag that knows how often it was given.
type CountedString struct {
	Value string
	Count int
}

func (s *CountedString) String() string { return s.Value }

func (s *CountedString) Type() string { return "string" }

func (s *CountedString) Set(value string) error {
	s.Value = value
	s.Count++
	return nil
}
