package plan

import "github.com/edsctl/edsctl/pkg/eds"

// Member is an assignment in a file or, without a name, the whole file.
type Member struct{ File, Assignment string }

// Members returns the environments that deploy each listed file and assignment, in no order. One that all of its environments
// replace has an empty list.
func Members(files []*eds.File, locate func(file string) Place) map[Member][]string {
	keysOf := func(i *item) []Member {
		if i.kind == hostsKind {
			return []Member{{File: i.file}, {i.file, i.name}}
		}
		return []Member{{File: i.file}}
	}

	environments := map[Member][]string{}
	for name, members := range newIndex(files, locate).members() {
		isDeployed := map[*item]bool{}
		for _, i := range deployed(members) {
			isDeployed[i.original] = true
		}

		for _, m := range members {
			for _, key := range keysOf(m.item) {
				names := environments[key]
				if isListed := len(names) > 0 && names[len(names)-1] == name; isDeployed[m.item] && !isListed {
					names = append(names, name)
				}
				environments[key] = names
			}
		}
	}
	return environments
}
