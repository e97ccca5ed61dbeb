package editing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/selector"
)

// addPlanner returns the function that adds hosts to a file.
func (r *Request) addPlanner(args []string) planner {
	return func(t editTarget) (*Planned, error) {
		hosts, err := parseHosts(args, t.shortLabels())
		if err := cmp.Or(err, t.CheckArguments(args)); err != nil {
			return nil, exit.UsageError(fmt.Errorf("add: %w", err))
		}

		request := &rewrite.Add{Hosts: hosts}
		e, err := r.plan(t, addressSelectors(args).RefuseNamed(t.AddVerb(request)))
		if err == nil {
			e.remarks = request.Remarks
		}
		return e, err
	}
}

// addressSelectors returns the selectors for the addresses in the arguments of add.
func addressSelectors(args []string) (all rewrite.Selectors) {
	for _, arg := range args {
		address, _, _ := strings.Cut(strings.TrimPrefix(arg, "unix:"), ",")
		if s, err := selector.Parse("address=" + address); err == nil {
			all = append(all, s)
		}
	}
	return all
}

// parseHosts reads the arguments of add.
func parseHosts(args []string, labels hostfield.ShortLabels) (hosts []*hostlist.Host, err error) {
	for _, arg := range args {
		spec, err := labels.ExpandHost(arg)
		if err != nil {
			return nil, err
		}
		h, err := hostlist.ParseSpec(spec)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

func FieldOwner(isLocality bool) hostfield.Owner {
	if isLocality {
		return hostfield.Group
	}
	return hostfield.Host
}

func (o *VerbOptions) fieldOwner(verb string) hostfield.Owner {
	return FieldOwner(o.locality && verb != "set-health")
}

// fieldArgs returns the FIELD=VALUE words of set, or of a verb that stands for one of its fields.
func fieldArgs(verb string, args []string) []string {
	if field, ok := strings.CutPrefix(verb, "set-"); ok {
		return []string{field + "=" + args[1]}
	}
	return args[1:]
}

// setPlanner returns the function that writes fields in a file, for set and the verbs that stand for one of its fields.
func (r *Request) setPlanner(verb, selection string, fields []string) planner {
	return func(t editTarget) (*Planned, error) {
		request, err := parseSet(selection, fields, r.Flags.fieldOwner(verb), t.shortLabels())
		if err := cmp.Or(err, t.CheckArguments(fields)); err != nil {
			return nil, exit.UsageError(fmt.Errorf("%s: %w", verb, err))
		}
		if verb != "set" && len(request.Settings) > 1 {
			return nil, exit.Usagef("%s: expected one value; to change several fields, use set", verb)
		}

		e, err := r.plan(t, t.SetVerb(request))
		if err != nil {
			return nil, err
		}

		setsWeight := slices.ContainsFunc(request.Settings, func(s hostfield.Setting) bool { return s.Name == hostfield.Weight })
		if setsWeight && !r.Flags.locality {
			e.remarks = localityRemarks(e.Edited, selection)
		}
		e.statesOutage = slices.ContainsFunc(request.Settings, lowersHealth)
		return e, nil
	}
}

func parseSet(selection string, fields []string, owner hostfield.Owner, labels hostfield.ShortLabels) (*rewrite.Set, error) {
	s, err := selector.Parse(selection)
	if err != nil {
		return nil, err
	}
	if owner == hostfield.Group { // subsets look only at the labels of hosts
		labels = nil
	}

	request := &rewrite.Set{Selector: s, Owner: owner}
	for _, text := range fields {
		settings, err := labels.ParseSettings(text, owner)
		if err != nil {
			return nil, err
		}
		request.Settings = append(request.Settings, settings...)
	}

	return request, hostfield.CheckDistinct(request.Settings)
}
