package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/read/hostfield"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// addPlanner returns the function that adds hosts to a file.
func (o *editOptions) addPlanner(args []string) planner {
	return func(t *editedFile) (*plannedEdit, error) {
		hosts, err := parseHosts(args, t.shortLabels())
		if err := cmp.Or(err, t.CheckArguments(args)); err != nil {
			return nil, usageError(fmt.Errorf("add: %w", err))
		}

		request := &rewrite.Add{Hosts: hosts}
		e, err := o.plan(t, addressSelectors(args).RefuseNamed(t.AddVerb(request)))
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

// parseHosts reads the arguments of add and create.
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

// shortLabels returns the label keys of the assignments in which the selectors match. If they match in none, it returns those of
// all, so that the selector is blamed and not the label.
func (o *editOptions) shortLabels(files editedFiles, selectors rewrite.Selectors) (labels hostfield.ShortLabels) {
	for _, t := range files {
		matched := slices.DeleteFunc(o.candidates(t.File.File), func(r *eds.Resource) bool { return !selectors.AnyMatches(r) })
		labels = append(labels, t.ShortLabels(matched)...)
	}

	if len(labels) == 0 && len(selectors) > 0 {
		return o.shortLabels(files, nil)
	}
	return labels
}

func fieldOwner(isLocality bool) hostfield.Owner {
	if isLocality {
		return hostfield.Group
	}
	return hostfield.Host
}

// setPlanner returns the function that writes fields in a file, for set and the verbs that stand for one of its fields.
func (o *editOptions) setPlanner(verb, selection string, fields []string) planner {
	return func(t *editedFile) (*plannedEdit, error) {
		request, err := parseSet(selection, fields, fieldOwner(o.locality && verb != "set-health"), t.shortLabels())
		if err := cmp.Or(err, t.CheckArguments(fields)); err != nil {
			return nil, usageError(fmt.Errorf("%s: %w", verb, err))
		}
		if verb != "set" && len(request.Settings) > 1 {
			return nil, usagef("%s: expected one value; to change several fields, use set", verb)
		}

		e, err := o.plan(t, t.SetVerb(request))
		if err != nil {
			return nil, err
		}

		setsWeight := slices.ContainsFunc(request.Settings, func(s hostfield.Setting) bool { return s.Name == hostfield.Weight })
		if setsWeight && !o.locality {
			e.remarks = localityRemarks(e.Edited, selection)
		}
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

	isGiven := map[string]bool{}
	for _, setting := range request.Settings {
		if isGiven[setting.Name] {
			return nil, fmt.Errorf("the field %q is given twice", setting.Name)
		}
		isGiven[setting.Name] = true
	}
	return request, nil
}

// completeSetting completes the FIELD=VALUE of set: fields of the API from its descriptors, and labels from the files at a path.
func completeSetting(cmd *cobra.Command, env *Env, path, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if strings.HasPrefix(prefix, "metadata.") {
		return selectorCompletions(cmd, env, []string{path}, prefix)
	}
	isLocality, _ := cmd.Flags().GetBool("locality") // edit declares it
	owner := fieldOwner(isLocality)
	directive := cobra.ShellCompDirectiveNoFileComp
	var candidates []cobra.Completion
	if name, _, hasName := strings.Cut(prefix, "="); !hasName {
		directive |= cobra.ShellCompDirectiveNoSpace
		for _, name := range hostfield.Names(owner) {
			candidates = append(candidates, name+"=")
		}
		candidates = append(candidates, "metadata.")
	} else if field, err := hostfield.Parse(name, owner); err == nil {
		for _, value := range append(field.Choices(), author.None) {
			candidates = append(candidates, name+"="+value)
		}
	}
	return slices.DeleteFunc(candidates, func(c cobra.Completion) bool { return !strings.HasPrefix(c, prefix) }), directive
}
