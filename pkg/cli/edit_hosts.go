package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/read/hostfield"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// addPlanner returns the function that adds hosts to a file.
func (o *editOptions) addPlanner(args []string) (planner, error) {
	hosts, err := parseHosts(args)
	if err != nil {
		return nil, usageError(fmt.Errorf("add: %w", err))
	}
	return func(t *editedFile) (*plannedEdit, error) {
		if err := t.CheckArguments(args); err != nil {
			return nil, usageError(fmt.Errorf("add: %w", err))
		}
		request := &rewrite.Add{Hosts: hosts}
		e, err := o.plan(t, addressSelectors(args).RefuseNamed(t.AddVerb(request)))
		if err == nil {
			e.remarks = request.Remarks
		}
		return e, err
	}, nil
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
func parseHosts(args []string) (hosts []*hostlist.Host, err error) {
	for _, arg := range args {
		h, err := hostlist.ParseSpec(arg)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

func fieldOwner(isLocality bool) hostfield.Owner {
	if isLocality {
		return hostfield.Group
	}
	return hostfield.Host
}

// setPlanner returns the function that writes fields in a file, for set and the verbs that stand for one of its fields.
func (o *editOptions) setPlanner(verb, selection string, fields []string) (planner, error) {
	request, err := parseSet(selection, fields, fieldOwner(o.locality && verb != "set-health"))
	if err != nil {
		return nil, usageError(fmt.Errorf("%s: %w", verb, err))
	}
	setsWeight := slices.ContainsFunc(request.Settings, func(s hostfield.Setting) bool { return s.Name == hostfield.Weight })
	return func(t *editedFile) (*plannedEdit, error) {
		if err := t.CheckArguments(fields); err != nil {
			return nil, usageError(fmt.Errorf("%s: %w", verb, err))
		}
		e, err := o.plan(t, t.SetVerb(request))
		if err != nil {
			return nil, err
		}
		if setsWeight && !o.locality {
			e.remarks = localityRemarks(e.Edited, selection)
		}
		return e, nil
	}, nil
}

func parseSet(selection string, fields []string, owner hostfield.Owner) (*rewrite.Set, error) {
	s, err := selector.Parse(selection)
	if err != nil {
		return nil, err
	}
	request := &rewrite.Set{Selector: s, Owner: owner}
	for _, text := range fields {
		setting, err := hostfield.ParseSetting(text, owner)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(request.Settings, func(other hostfield.Setting) bool { return other.Name == setting.Name }) {
			return nil, fmt.Errorf("the field %q is given twice", setting.Name)
		}
		request.Settings = append(request.Settings, setting)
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
