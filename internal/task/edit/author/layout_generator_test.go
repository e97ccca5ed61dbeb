package author

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
)

// generated makes texts of assignments in many layouts.
func generated() []text {
	rnd := rand.New(rand.NewPCG(7, 7))
	var out []text
	for i := range 90 {
		g := generator{rnd: rnd, step: 1 + rnd.IntN(4), dash: rnd.IntN(3), camel: rnd.IntN(4) == 0, comments: rnd.IntN(2) == 0, flow: rnd.Float64()}
		out = append(out, text{fmt.Sprintf("generated-%d.yaml", i), g.assignment()})
	}
	for i := range 40 {
		g := generator{rnd: rnd, json: true, multi: rnd.IntN(2) == 0, step: 1 + rnd.IntN(4), colon: []string{":", ": "}[rnd.IntN(2)]}
		out = append(out, text{fmt.Sprintf("generated-%d.json", i), g.assignment()})
	}
	return out
}

// generator writes random assignments in one layout.
type generator struct {
	rnd                          *rand.Rand
	step, dash                   int
	camel, comments, json, multi bool
	flow                         float64 // how likely a collection is in flow style
	colon                        string
}

func (g *generator) assignment() string {
	root := literal.Map()
	root.Put("cluster_name", literal.String("generated"))
	endpoints := literal.List()
	for p := range 1 + g.rnd.IntN(3) {
		group := literal.Map()
		locality := literal.Map()
		locality.Put("region", literal.String("eu"))
		locality.Put("zone", literal.String(fmt.Sprintf("z%d", p)))
		list := literal.List()
		for e := range g.rnd.IntN(4) {
			list.Items = append(list.Items, g.endpoint(p, e))
		}
		for _, k := range g.rnd.Perm(4) {
			switch k {
			case 0:
				group.Put("locality", locality)
			case 1:
				group.Put("lb_endpoints", list)
			case 2:
				group.Put("priority", literal.Uint(uint32(p)))
			case 3:
				group.Put("load_balancing_weight", literal.Uint(uint32(1+g.rnd.IntN(9))))
			}
		}
		endpoints.Items = append(endpoints.Items, group)
	}
	root.Put("endpoints", endpoints)
	if g.json {
		return g.flowText(root, 0)
	}
	return g.blockText(root, 0)
}

func (g *generator) endpoint(p, e int) *literal.Value {
	address := literal.Map()
	address.Put("address", literal.String(fmt.Sprintf("192.0.2.%d", p*16+e)))
	address.Put("port_value", literal.Uint(80))
	inner := literal.Map()
	inner.Put("socket_address", address)
	outer := literal.Map()
	outer.Put("address", inner)
	out := literal.Map()
	out.Put("endpoint", outer)
	if g.rnd.IntN(2) == 0 {
		out.Put("health_status", literal.Enum("HEALTHY"))
	}
	if g.rnd.IntN(2) == 0 {
		out.Put("load_balancing_weight", literal.Uint(uint32(1+g.rnd.IntN(50))))
	}
	return out
}

func (g *generator) key(k string) string {
	if g.camel {
		k = literal.CamelCase(k)
	}
	if g.json {
		return textedit.Quote(k)
	}
	return k
}

func (g *generator) scalar(l *literal.Value) string {
	if l.Kind == literal.KindBare || !g.json && g.rnd.IntN(3) > 0 {
		return l.Text
	}
	return textedit.Quote(l.Text)
}

func (g *generator) flowText(l *literal.Value, column int) string {
	if l.IsScalar() {
		return g.scalar(l)
	}
	open, end, between := "{", "}", ", "
	if l.Kind == literal.KindList {
		open, end = "[", "]"
	}
	colon := g.colon
	if colon == "" {
		colon = ": "
	}
	if g.multi && len(l.Items) > 0 {
		pad := "\n" + strings.Repeat(" ", column+g.step)
		open, between, end = open+pad, ","+pad, "\n"+strings.Repeat(" ", column)+end
	} else if g.json && colon == ":" {
		between = ","
	}
	var parts []string
	for i, v := range l.Items {
		text := g.flowText(v, column+g.step)
		if l.Kind == literal.KindMap {
			text = g.key(l.Keys[i]) + colon + text
		}
		parts = append(parts, text)
	}
	return open + strings.Join(parts, between) + end
}

func (g *generator) comment(pad string) string {
	if !g.comments || g.rnd.IntN(4) > 0 {
		return ""
	}
	return pad + fmt.Sprintf("# comment %d\n", g.rnd.IntN(1000))
}

func (g *generator) trail() string {
	if !g.comments || g.rnd.IntN(5) > 0 {
		return "\n"
	}
	return " # trailing\n"
}

func (g *generator) blockText(l *literal.Value, column int) string {
	var b strings.Builder
	pad := strings.Repeat(" ", column)
	for i, v := range l.Items {
		b.WriteString(g.comment(pad))
		head, inner := pad+"-", column+2
		if l.Kind == literal.KindMap {
			head, inner = pad+g.key(l.Keys[i])+":", column+g.step
			if v.Kind == literal.KindList {
				inner = column + g.dash
			}
		}
		switch {
		case v.IsScalar(), len(v.Items) == 0, g.rnd.Float64() < g.flow/3:
			b.WriteString(head + " " + g.flowText(v, column) + g.trail())
		case l.Kind == literal.KindList && v.Kind == literal.KindMap:
			text := g.blockText(v, inner)
			for strings.HasPrefix(strings.TrimLeft(text, " "), "#") {
				_, text, _ = strings.Cut(text, "\n")
			}
			b.WriteString(head + " " + text[inner:])
		default:
			b.WriteString(head + g.trail() + g.blockText(v, inner))
		}
	}
	return b.String()
}
