package cli

// countedString is a string flag that knows how often it was given.
type countedString struct {
	value string
	count int
}

func (s *countedString) String() string { return s.value }

func (s *countedString) Type() string { return "string" }

func (s *countedString) Set(value string) error {
	s.value = value
	s.count++
	return nil
}
