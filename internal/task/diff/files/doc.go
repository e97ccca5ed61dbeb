// Package files accounts for each changed file. [New] takes a comparison whose clusters and routes have been compared, and
// [Comparer.Compare] adds to its report what the decoded messages do not show: new errors and warnings, lost content, and changes
// to referenced files, mounts and placeholders.
//
// Whatever changed and could not be compared gets a review. These files find such changes:
//
//   - uncompared_texts.go, in templates, mesh objects and resources that are compared only as text;
//   - unparsed.go, in files that cannot be parsed;
//   - unread.go, in files that were not read as configuration at all;
//   - checkout.go, in charts and kustomizations that no rendering uses;
//   - uncompared.go, in any decoded resource that the other steps left out.
package files
