package flagset

import "github.com/edsctl/edsctl/internal/base/phrase"

// PercentFlag is a share from 0% to 100%.
type PercentFlag struct {
	text     string
	Fraction float64
	IsSet    bool
}

func (p *PercentFlag) String() string { return p.text }
func (p *PercentFlag) Type() string   { return "PERCENT" }

func (p *PercentFlag) Set(text string) error {
	percent, err := phrase.ParsePercent(text)
	if err != nil {
		return err
	}
	*p = PercentFlag{text, percent / 100, true}
	return nil
}

// OptionalPercentFlag is a PercentFlag that an empty value turns off.
type OptionalPercentFlag struct{ PercentFlag }

func (p *OptionalPercentFlag) Set(text string) error {
	if text == "" {
		p.PercentFlag = PercentFlag{}
		return nil
	}
	return p.PercentFlag.Set(text)
}
