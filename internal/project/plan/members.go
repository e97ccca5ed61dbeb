package plan

// Member is an assignment in a file or, without a name, the whole file.
type Member struct{ File, Assignment string }

// Members has the environments that deploy each listed file and assignment. The names can repeat, and there are none for a member
// that all of its environments replace.
type Members map[Member][]string

func (all Members) add(environments []environment) {
	for _, e := range environments {
		for _, m := range e.members {
			all.extend(m.item)
		}
		for _, i := range e.deployed {
			all.extend(i, e.name)
		}
	}
}

func (all Members) extend(i *item, environments ...string) {
	file := Member{File: i.file}
	all[file] = append(all[file], environments...)
	if i.kind == hostsKind {
		assignment := Member{i.file, i.name}
		all[assignment] = append(all[assignment], environments...)
	}
}
