package delivery

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Cause is one likely reason for a server's silence.
type Cause struct {
	Kind   CauseKind
	Name   string // of the assignment, for MayLackName
	Text   string // for the kinds that have no fixed words
	Remedy string // likewise; it may be empty
}

// CauseKind decides how a Cause is worded.
type CauseKind int

// The kinds of causes.
const (
	OtherCause     CauseKind = iota
	IgnoresNode              // as many servers do with one that they do not know
	LacksNodeID              // a known control plane has nothing under that id
	OnlyByName               // the server lists nothing
	MayLackName              // nothing shows whether it has the assignment
	LacksName                // its other answers show that it does not
	WantsAllNames            // a snapshot cache in ADS mode was asked for some of its assignments
	HasUnusedName            // such a cache has an assignment that no cluster asks for
	NoEndpointsYet           // it has sent only clusters
	WrongType                // it responds with a type that a client ignores
	Slow                     // more time may help
)

// IsAboutNode reports whether another node id may help.
func (c Cause) IsAboutNode() bool { return c.Kind == IgnoresNode || c.Kind == LacksNodeID }

// Asker is what the remedies need to know about a run.
type Asker struct {
	NodeID       string
	ProxyCommand string // asks the server with a bootstrap; empty if the run has one
	HasTimedOut  bool
}

// Advice is a cause in words, with its one remedy if it has any.
type Advice struct{ Cause, Remedy string }

func (a Advice) String() string {
	if a.Remedy == "" {
		return a.Cause
	}
	return a.Cause + "; " + a.Remedy
}

// Advise words the causes of the silence about some names, each once and in their order.
func Advise(causes []Cause, asker Asker) (advice []Advice) {
	var names []string
	for _, c := range causes {
		if c.Kind == MayLackName {
			names = append(names, c.Name)
		}
	}

	for _, c := range causes {
		if a := c.word(names, asker); !slices.Contains(advice, a) {
			advice = append(advice, a)
		}
	}
	return advice
}

// TryDelta is the remedy for a snapshot cache in ADS mode, which withholds nothing over that transport.
const TryDelta = "try --transport delta"

func (c Cause) word(names []string, asker Asker) Advice {
	switch c.Kind {
	case IgnoresNode:
		return Advice{"many servers ignore unknown nodes", asker.otherNode()}
	case OnlyByName:
		return Advice{Cause: NameAssignments}
	case MayLackName:
		return Advice{Cause: "the server may have no assignment named " + phrase.QuotedList(names, phrase.Few)}
	case WantsAllNames:
		return Advice{"a snapshot cache in ADS mode answers only requests for all its assignments", TryDelta}
	case HasUnusedName:
		return Advice{"a snapshot cache in ADS mode withholds all assignments if one of them matches no cluster", TryDelta}
	case NoEndpointsYet:
		return Advice{"the server may not have the endpoints yet", asker.moreTime()}
	case Slow:
		return Advice{c.Text, asker.moreTime()}
	}
	return Advice{c.Text, c.Remedy}
}

func (a Asker) otherNode() string {
	if a.ProxyCommand == "" {
		return fmt.Sprintf("if the proxy does not run as %q, pass its --node-id", a.NodeID)
	}
	return "pass the proxy's --node-id, or its bootstrap:\n      " + a.ProxyCommand
}

func (a Asker) moreTime() string {
	if !a.HasTimedOut {
		return ""
	}
	return "raise --timeout"
}
