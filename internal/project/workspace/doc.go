// Package workspace turns the paths on a command line into loaded, linked and validated resources. Every command that reads
// configuration goes through it, and gets its pairs from one plan. The clusters of --cluster and of an edit are attached afterwards.
//
// [Open] returns a [Workspace]. Its two main methods, [Workspace.Validate] and [Workspace.Inventory], share the first five of
// these stages. Start with loadParts in parts.go, which calls them in order. A name with * stands for several files.
//
//  1. Find lists the inputs: workspace.go, and pages.go for the saved admin pages of one proxy.
//  2. Read parses each input, together with the files that it references. This is one recursion.
//     - The loader: read_*.go, load.go, references*.go, confine.go, stand_in.go, misshapen.go and manifest_*.go.
//     - What is no plain configuration: captured.go, logs.go, generator.go, client_status.go and unrelated.go.
//     - The paths of declared environments: environment_paths.go and readings.go. untouched.go skips those that a change cannot affect.
//     - Placeholders: variables.go and template*.go.
//     - Facts from outside a file: cluster.go for --cluster.
//     - The keys of Kustomize builds, each proxy of which is an environment: builds*.go. The planner adds what it lacks.
//  3. Translate adds what istiod generates: istio.go, environments.go and kustomize.go.
//  4. Search decodes the neighbours, which are the other files of the project that can affect the links: loading.go, search.go
//     and partner_templates.go. left_out.go names those that it could not use. comparison.go does this for two sides, and
//     around.go for a file that is about to be written.
//  5. Link has package plan pair the resources, and narrows the result to the user's paths: link.go, selection*.go, asides.go,
//     empty_lists.go and responses.go. directory*.go checks the names that found no partner, and client*.go chooses between Envoy
//     and gRPC.
//  6. The result has one of three forms:
//     - Findings: validate.go, findings.go, assertions.go and names.go.
//     - Resources to simulate or compare: inventory.go, assignment.go, proxies.go, copies.go, file_kind.go and scopes*.go.
//     - Files to edit: editable*.go and uses.go.
//
// The remaining files make the notes and errors that go with a result: config_notes.go, pairs.go, path_errors.go, settings.go,
// skipped_assignments.go, unread_routes.go, unused_inputs.go and variants.go.
package workspace
