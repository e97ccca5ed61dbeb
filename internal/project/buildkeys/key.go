package buildkeys

import (
	"bytes"
	"encoding/base64"

	"github.com/cespare/xxhash/v2"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Key is a key with what its text shows at a glance. It has no nodes, so that goroutines can share it.
type Key struct {
	Name, File string // the real path
	Span       diag.Span
	Shown      string // the file, as reports name it
	Form       kustomize.Form
	within     diag.Position // see eds.Key
	Text       []byte        // unless it is a whole file
	digest     uint64

	IsConfiguration, IsBootstrap bool
	AsksServer                   bool
	References                   []string // the paths in it
}

type keyPlace struct {
	name, file string
	start      diag.Position
}

// KeyOf describes a key.
func (x *Index) KeyOf(key *kustomize.Key) *Key {
	place := keyPlace{key.Name, key.File, key.Span.Start}
	if known := x.keys[place]; known != nil {
		return known
	}

	k := &Key{Name: key.Name, File: key.File, Span: key.Span, Shown: x.files.NameOf(key.File), Form: key.Form}
	x.keys[place] = k
	text := x.textOf(k, key)
	k.digest = xxhash.Sum64(text)
	if k.Form == kustomize.Inline || k.Form == kustomize.Literal {
		k.Text = text
		x.Inline[k.File] = append(x.Inline[k.File], k)
	}
	if key.Replaces != nil {
		x.KeyOf(key.Replaces)
	}

	k.IsConfiguration = skim.MentionsEnvoy(text) || skim.ContainsAny(text, "cluster_name", "clusterName")
	k.IsBootstrap = skim.HasBootstrap(text)
	k.AsksServer = k.IsConfiguration && serverKey().Match(text)
	if skim.MayReference(k.Name, text) {
		for _, match := range referencedKey().FindAllSubmatch(text, -1) {
			if len(match[1]) > 0 { // the others are comments
				k.References = append(k.References, string(match[1]))
			}
		}
	}
	return k
}

var (
	serverKey     = lazy.Regexp(`\b(ads|self|api_config_source|apiConfigSource)["']?\s*:`)
	referencedKey = lazy.Regexp(`\s#.*|^#.*|\bpath["']?\s*:\s*["']?([^\s"',}]+)`)
)

// Inline describes a key that stands among other text.
func (k *Key) Inline() eds.Key {
	return eds.Key{Name: k.Name, File: k.Shown, Start: k.Span.Start, Within: k.within}
}

// textOf returns the text of a key, and marks one that is excluded, or cannot be read in its place, as unknown.
func (x *Index) textOf(k *Key, key *kustomize.Key) []byte {
	if x.files.IsExcluded(key.File) {
		k.Form = kustomize.Unknown
		return nil
	}

	isSecret := key.Owner.Kind == "Secret"
	switch key.Form {
	case kustomize.WholeFile:
		text, _ := x.files.Read(key.File) // the loader reports the error
		return document.ToUTF8(text)

	case kustomize.Literal:
		if !isSecret {
			return literalAtItsLine(key)
		}

	case kustomize.Inline:
		doc := key.Value.Document()
		if patch := doc.Host(); patch.IsValid() {
			k.within = patch.Span().Start
		}

		// Only the manifest of a Secret is decoded, and kept out of reports.
		isInManifest := !doc.Host().IsValid() && k8s.Text(doc.Root, "kind") != ""
		switch {
		case isSecret && isInManifest && key.IsBase64:
			text, _ := base64.StdEncoding.DecodeString(key.Text)
			return text
		case isSecret && isInManifest, !isSecret && !key.IsBase64:
			return []byte(key.Text)
		}
	}

	k.Form = kustomize.Unknown
	return nil
}

// literalAtItsLine returns the text of a literal after as many empty lines as stand before it in the kustomization.
func literalAtItsLine(key *kustomize.Key) []byte {
	start := len(key.Name + "=")
	line := key.Value.TextSpan(min(start, len(key.Value.Text())), len(key.Value.Text())).Start.Line
	return append(bytes.Repeat([]byte("\n"), max(line-1, 0)), key.Text...)
}
