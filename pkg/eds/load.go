package eds

import (
	"bytes"
	"cmp"
	"errors"
	"path/filepath"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Format is the syntax of an input (--input-format).
type Format string

// The formats. AutoFormat is detected from the content.
const (
	AutoFormat Format = ""
	YAML       Format = "yaml"
	JSON       Format = "json"
	JSONLines  Format = "jsonl"
	Binary     Format = "pb"
	TextProto  Format = "textpb"
)

// Options say how inputs are read. The zero value detects everything and takes the newest Envoy.
type Options struct {
	Format       Format
	Shape        Shape               // "" detects it
	APIVersion   envoyapi.APIVersion // of documents without a type URL; default v3
	Source       Source              // "" takes that of the shape
	Origin       Origin              // "" takes that of the shape
	EnvoyVersion int                 // minor version, default 40
	Limits       document.Limits
	// AssignmentsOnly leaves out the problems inside extensions such as TLS, and does not follow LDS and RDS files.
	AssignmentsOnly bool
	// CustomTypes are types that the proxy's build adds to Envoy; see validate.Options.
	CustomTypes []string
	// DigestUnknownTypes gives an Any of an unknown type a digest of its YAML or JSON as its content, which is otherwise
	// empty. The messages can then be compared, but must not be sent to a proxy.
	DigestUnknownTypes bool
	// ShareMetadata saves memory by letting endpoints with equal metadata point to one message, which must not be modified.
	ShareMetadata bool
	// Shared, if set, saves parsing a text and decoding its assignments if a loader has met an equal text before. The two then have
	// the same endpoints, which must not be modified. With ShareMetadata, so do the versions of one assignment, as far as they agree.
	Shared *document.Shared
	// ReadFile reads an EDS file that a bootstrap names and returns the name to show for it; nil: none is followed.
	// With fs.ErrNotExist the name is the path, unless that was mapped to another place.
	ReadFile func(bootstrap, path string) (name string, src []byte, err error)
	// Keys, if set, comes before ReadFile.
	Keys KeySource
}

// Loader finds and decodes the assignments of inputs. It may be used by several goroutines.
type Loader struct {
	opts   Options
	schema decode.Schema
}

// NewLoader returns a loader with the defaults of opts filled in.
func NewLoader(opts Options) *Loader {
	if opts.APIVersion == "" {
		opts.APIVersion = envoyapi.V3
	}
	if opts.EnvoyVersion == 0 {
		opts.EnvoyVersion = envoyapi.NewestEnvoy
	}
	return &Loader{opts: opts}
}

// File is what was found in one input.
type File struct {
	Name      string
	Format    Format
	Resources []*Resource
	// Configs are the bootstraps, listeners and route configurations, also of a file that is Skipped.
	Configs []*Config
	// RetiredRoutes are left out of Configs, because the running proxy keeps them only while a removed listener drains.
	RetiredRoutes []RouteConfig
	// Docs are the documents of a text file, for source lines, comments and edits.
	Docs []*document.Document
	// Embedded are the documents that stand as text in those of Docs.
	Embedded []*document.Document
	// Skipped: nothing about the file is worth a word: it holds no assignment and was not named by the user.
	Skipped bool
	// SkipReason says what a skipped file is, such as "Grafana dashboard".
	SkipReason string
	// Followed are the EDS files that were read because a bootstrap names them, as shown.
	Followed []string
	// FollowedDocs are their contents.
	FollowedDocs []FollowedFile
	// AllClusters is set if the resources come from a management server that has no further clusters for the client.
	AllClusters bool
	// Unread names the types of resources that such a server did not supply.
	Unread diag.Notes

	proxies []*runningProxy  // whose admin pages the file has
	client  *admindump.State // see AddClientState
}

// FollowedFile is an EDS file that a bootstrap names.
type FollowedFile struct {
	Name   string
	Source []byte
	Docs   []*document.Document // empty unless it is a text file
}

// Load reads one input. named tells that the user named it, rather than finding it in a directory: then a file without
// an assignment is a problem. It never fails: what cannot be read becomes a problem of an absent resource.
func (l *Loader) Load(name string, src []byte, named bool) *File {
	in := &reader{Loader: l, file: &File{Name: name}, name: name, src: src, suffix: suffixOf(name), named: named}
	in.withBudget(func() {
		if l.opts.Keys != nil {
			if keys, hasKeys := l.opts.Keys.KeysIn(name); hasKeys {
				in.readKeys(keys)
				return
			}
		}
		in.read()
		in.findConfigs()
	})
	reportRepeatedNames(in.file.Resources)
	if l.opts.ReadFile != nil {
		in.followFiles()
	}
	in.hideSecrets()
	f := in.file
	if len(f.Resources) > 0 {
		return f
	}
	if !named {
		f.Skipped, f.SkipReason = true, in.skipReason()
		return f
	}
	in.absent(diag.Problem{
		Rule:    "no-assignment",
		Message: "the file contains no ClusterLoadAssignment",
		Hint:    cmp.Or(insteadOf(src), in.fragmentHint()),
	})
	return f
}

// suffixOf is the extension that Envoy goes by. Standard input and renderings have none.
func suffixOf(name string) string {
	if isOutput(name) {
		return ""
	}
	return filepath.Ext(name)
}

// reader reads one file, or one text embedded in it.
type reader struct {
	*Loader
	budget *budget // nil: no limit
	file   *File
	name   string
	src    []byte
	suffix string
	named  bool
	around []diag.Problem // problems of the text that hold for each resource that follows
	depth  int            // how deep this text is embedded in others
	host   document.Node  // the scalar whose text it is
	marked *bool          // whether the text has an Envoy mark; nil: nobody has looked
	text   *textpb.Node   // the root of text protobuf

	marks *[]placeholder.Mark // see placeholders; nil until then

	specNames  map[document.Node]string // the name of each Kubernetes object, by its spec
	keyFolders map[document.Node]bool   // the data of ConfigMaps and Secrets
	statuses   []*document.Document     // see clientStatus

	textResources []*textpb.Node // what its resources are
	streamed      bool           // the response was saved from a gRPC stream
	running       bool           // the text is a config dump, so the proxy has every type in it
	kind          fileKind       // set if other configuration refers to the text
}

// envoyMarks are words by which a text that cannot be parsed is recognised as meant for Envoy.
var envoyMarks = []string{
	"static_resources", "staticResources", "load_assignment", "loadAssignment", "lb_endpoints", "lbEndpoints",
	"dynamic_resources", "dynamicResources", "cluster_name", "clusterName", "ClusterLoadAssignment",
	"cds_config", "lds_config", "ads_config", "eds_cluster_config", "edsClusterConfig",
}

func hasEnvoyMark(src []byte) bool {
	for _, m := range envoyMarks {
		if bytes.Contains(src, []byte(m)) {
			return true
		}
	}
	return false
}

// isMarked is hasEnvoyMark of the whole text, which may hold very many documents.
func (r *reader) isMarked() bool {
	if r.marked == nil {
		r.marked = new(hasEnvoyMark(document.ToUTF8(r.src)))
	}
	return *r.marked
}

// shared returns nil for the files of other programs, which must not stay in memory.
func (r *reader) shared() *document.Shared {
	if r.opts.Shared == nil || !r.isMarked() {
		return nil
	}
	return r.opts.Shared
}

// read finds the format and reads the file in it.
func (r *reader) read() {
	if r.readHostText() {
		return
	}
	format := r.opts.Format
	if format == AutoFormat {
		format = detectFormat(r.src, r.suffix)
		if parser := envoyParser(r.suffix); format == Binary && parser != Binary && r.suffix != "" && !isWire(r.src) {
			format = parser
		}
	}
	r.file.Format = format
	switch format {
	case Binary:
		if !r.isForeignBinary() {
			r.readBinary()
		}
	case TextProto:
		r.readText()
	case JSON:
		r.readJSON()
	case JSONLines:
		r.readJSONLines()
	default:
		r.readYAML()
	}
	r.nameConflict()
}

// readJSON reads a JSON document. One that protobuf's reader refuses may still be flow YAML, which is how Envoy would
// read it under another name.
func (r *reader) readJSON() {
	doc, err := r.shared().ParseJSON(r.src, r.opts.Limits)
	if err == nil {
		r.documents([]*document.Document{doc}, false)
		r.extension(JSON)
		return
	}
	if lines, lerr := document.ParseJSONLines(r.src, r.opts.Limits); lerr == nil && len(lines) > 1 && r.opts.Format == AutoFormat {
		r.file.Format = JSONLines
		r.documents(lines, false)
		if !r.readAsOne() {
			return
		}
		*r.file = File{Name: r.file.Name, Format: JSON, Docs: r.file.Docs}
	}
	r.syntax(err, JSON)
}

// readAsOne tells whether Envoy would be given the file as it is, for one JSON document: it refuses a second one.
func (r *reader) readAsOne() bool {
	lines := r.suffix == ".jsonl" || r.suffix == ".ndjson"
	return r.readByEnvoy() && !r.streamed && !isOutput(r.name) && r.depth == 0 && !lines && envoyParser(r.suffix) == JSON
}

func (r *reader) readJSONLines() {
	docs, err := document.ParseJSONLines(r.src, r.opts.Limits)
	r.documents(docs, err != nil)
	if err != nil {
		r.syntax(err, JSON)
	}
}

// readYAML reads a stream of YAML documents. Envoy reads the first of them only, so an error in a later one is no
// error for it.
func (r *reader) readYAML() {
	docs, err := r.shared().ParseYAML(r.src, r.opts.Limits)
	if err != nil && len(docs) == 0 {
		r.syntax(err, YAML)
		return
	}
	first := r.documents(docs, err != nil)
	var se *document.SyntaxError
	switch {
	case err == nil:
	case errors.As(err, &se) && first.readByEnvoy() && !r.streamed:
		r.tail(unseen(r.restOf(docs, se)))
	default:
		r.syntax(err, YAML)
		return
	}
	r.extension(YAML)
}

// restOf is the beginning of what follows the documents, in which an error is.
func (r *reader) restOf(docs []*document.Document, se *document.SyntaxError) diag.Span {
	_, end := docs[len(docs)-1].Offsets()
	if end >= len(r.src) {
		return se.Span
	}
	start := end + len(r.src[end:]) - len(bytes.TrimLeft(r.src[end:], " \t\r\n"))
	return r.spanOf(start, min(start+len("---"), len(r.src)))
}

// readByEnvoy tells whether what was found so far is of a shape that Envoy itself reads from a file.
func (r *reader) readByEnvoy() bool {
	for _, res := range r.file.Resources {
		if res.Shape.readByEnvoy() {
			return true
		}
	}
	return false
}

// rootMessage is the outermost message that Envoy would take a text for whose shape is not known.
func (r *reader) rootMessage() string {
	switch {
	case r.opts.Source == FromBootstrap || r.opts.Shape == ShapeBootstrap:
		return envoyapi.BootstrapMessage
	case r.opts.Source == "" && hasBootstrapKey(r.src):
		return envoyapi.BootstrapMessage
	}
	return envoyapi.ResponseMessage
}

// broken adds an absent resource for a text that cannot be read, if the text is meant for Envoy.
func (r *reader) broken(p diag.Problem) {
	if !r.named && !r.looksLikeEnvoy() && !r.hasConflictedResources() {
		return
	}
	r.absent(p)
	r.file.Resources[len(r.file.Resources)-1].Unreadable = true
}

// absent adds an entry without an assignment that carries the problems of the text.
func (r *reader) absent(p diag.Problem) {
	res := r.newResource(r.guessShape())
	res.Absent = true
	res.Problems = append(res.Problems, p)
	r.file.Resources = append(r.file.Resources, res)
}

func (r *reader) guessShape() Shape {
	if r.opts.Shape != "" {
		return r.opts.Shape
	}
	if r.rootMessage() == envoyapi.BootstrapMessage {
		return ShapeBootstrap
	}
	return ShapeResponse
}

// source is how an assignment of a shape reaches Envoy.
func (l *Loader) source(s Shape) Source {
	if l.opts.Source != "" {
		return l.opts.Source
	}
	switch s {
	case ShapeBootstrap:
		return FromBootstrap
	case ShapeCluster, ShapeCDS:
		return FromCDS
	case ShapeDeltaResponse:
		return FromDelta
	}
	return FromFile
}

func (l *Loader) origin(s Shape) Origin {
	if l.opts.Origin != "" {
		return l.opts.Origin
	}
	if s == ShapeCluster || s == ShapeCDS {
		return OriginCDS
	}
	return OriginBootstrap
}

// newResource makes a resource of the file with an empty assignment.
func (r *reader) newResource(s Shape) *Resource {
	r.budget.countEntry()
	m := envoyapi.NewAssignment(envoyapi.V3)
	v3, _, _ := envoyapi.Upgrade(m) // the identity for v3
	return &Resource{
		File: r.name, APIVersion: envoyapi.V3, Shape: s, Source: r.source(s), Origin: r.origin(s), Suffix: r.suffix, SourceGiven: r.opts.Source != "",
		Assignment: v3, Original: m, Around: r.around,
	}
}
