package whyview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// clusterDescription shows the state of the one cluster that a diagnosis describes, if there is one.
func clusterDescription(r *diagnose.Report, showAll bool) layout.Blocks {
	d := r.Cluster
	if d == nil {
		return nil
	}

	var list layout.Facts
	list.Add("cluster", describedName(d))
	if r.Checked.Proxies > 1 {
		list.Add("proxy", d.Proxy)
	}
	if s := d.Settings; s != nil {
		list = append(list, settingFacts(s)...)
	}
	list.Add("counters", grouping.Map(d.Counters, counterText)...)

	page := layout.Blocks{layout.Gap{}, list, layout.Gap{}}
	if len(d.Hosts) > 0 {
		page.Add(stateGrid(d, showAll), layout.Gap{})
	}
	return page
}

func describedName(d *diagnose.Description) string {
	s := d.Settings
	if s == nil {
		return d.Name
	}

	text := fmt.Sprintf("%s (%s)", d.Name, strings.Join(settingTexts(s.General), ", "))
	all := slices.Concat(s.General, s.Source, s.Balancing, s.Checks, s.Rules, s.Ejection)
	if slices.ContainsFunc(all, func(s diagnose.Setting) bool { return s.IsDefault }) {
		text += "; * marks Envoy's defaults"
	}
	return text
}

func settingFacts(s *diagnose.Settings) (list layout.Facts) {
	list.Add("source", settingTexts(s.Source)...)
	if len(s.Balancing) == 0 { // an aggregate cluster
		return list
	}
	list.Add("balancing", settingTexts(s.Balancing)...)

	checks, ejection := []string{"none"}, []string{"none"}
	if len(s.Checks) > 0 {
		checks = settingTexts(s.Checks)
	}
	if len(s.Ejection) > 0 {
		rules := cmp.Or(layout.Labelled("by", strings.Join(settingTexts(s.Rules), " or ")), "no rule is enforced")
		ejection = append([]string{rules}, settingTexts(s.Ejection)...)
	}
	list.Add("checks", checks...)
	list.Add("ejection", ejection...)
	return list
}

func settingTexts(settings []diagnose.Setting) []string {
	return grouping.Map(settings, func(s diagnose.Setting) string {
		text := layout.JoinNonEmpty(" ", s.Name, s.Value)
		if s.IsDefault {
			text += "*"
		}
		return text
	})
}

func counterText(c diagnose.Counter) string {
	if c.Rise == 0 {
		return fmt.Sprintf("%s %d", c.Name, c.Total)
	}
	return fmt.Sprintf("%s %d (+%d)", c.Name, c.Total, c.Rise)
}
