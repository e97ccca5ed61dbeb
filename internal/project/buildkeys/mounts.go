package buildkeys

import (
	"cmp"
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// This file decides which files the containers of a build are certain to lack.

var officialImage = lazy.Regexp(`(^|/)envoyproxy/envoy(-(alpine|contrib|debug|dev|distroless))*$`)

// bootstrapPath returns the absolute path from which a container starts Envoy, or "" if that is not known. isDirect is unset if the
// entry point of an unknown image runs first, which may write any file outside the ConfigMaps and Secrets.
func bootstrapPath(c *kustomize.Container) (file string, isDirect bool) {
	words := c.Words
	isOfficial := officialImage().MatchString(c.Image)
	if len(words) == 0 && isOfficial {
		words = []string{"-c", "/etc/envoy/envoy.yaml"}
	}
	if !c.IsKnown || c.IsInit || len(words) == 0 {
		return "", false
	}

	passesOptions := !c.HasCommand && strings.HasPrefix(words[0], "-") && (isOfficial || path.Base(c.Image) == "envoy")
	i := slices.IndexFunc(words, func(word string) bool { return word == "-c" || word == "--config-path" }) + 1
	if !passesOptions && path.Base(words[0]) != "envoy" || i == 0 || i == len(words) {
		return "", false
	}
	if !path.IsAbs(words[i]) || strings.ContainsAny(words[i], "${") {
		return "", false
	}
	entryPoint, _ := c.Find("/docker-entrypoint.sh")
	return words[i], c.HasCommand || isOfficial && entryPoint == nil
}

func startsEnvoy(c *kustomize.Container) bool {
	file, _ := bootstrapPath(c)
	return file != ""
}

// absence says why a container has no file at a path, or returns "" if it may have one. Outside its volumes, the image may have it,
// unless isMeantForVolume is set.
func absence(c *kustomize.Container, file string, isMeantForVolume bool) string {
	hasTemplate := func(m kustomize.Mount) bool {
		return slices.ContainsFunc(m.Object.Keys(), func(key *kustomize.Key) bool {
			output, isTemplate := placeholder.RenderedName(key.Name)
			return isTemplate && output == path.Base(file)
		})
	}

	mayBeLinked := strings.HasPrefix(strings.TrimPrefix(file, "/var"), "/run/") // in most images, /var/run leads to /run
	switch volume, key := c.Find(file); {
	case volume == nil && isMeantForVolume && !mayBeLinked:
		return fmt.Sprintf("no volume of container %q is mounted there", c.Name)
	case volume != nil && volume.IsKnown && key == nil && !slices.ContainsFunc(volume.Mounts, hasTemplate):
		return fmt.Sprintf("what is mounted at %s has no such key", volume.Path)
	}
	return ""
}

// Find returns the key that is mounted at a path, or else says why the proxy is certain to lack that file.
func (s *Set) Find(file string) (found *Key, whyAbsent string) {
	if !path.IsAbs(file) {
		return nil, ""
	}

	found, whyAbsent = s.findMounted(file)
	if s.isUnneeded[path.Clean(file)] {
		return found, ""
	}
	return found, whyAbsent
}

func (s *Set) findMounted(file string) (found *Key, whyAbsent string) {
	hasOneBootstrap := len(grouping.Where(s.Keys, func(key *Key) bool { return key.IsBootstrap })) == 1
	mayExist := false
	for _, c := range s.Containers {
		volume, key := c.Find(file)
		found = cmp.Or(found, s.byKey[key])
		if c.IsInit {
			continue
		}

		started, isDirect := bootstrapPath(c)
		why := absence(c, file, s.startsDirectly && isDirect && s.ByName[path.Base(file)] != nil)
		if why != "" && started != "" && hasOneBootstrap { // whatever other workloads have
			return nil, why
		}
		mayExist = mayExist || volume != nil && why == ""
		whyAbsent = cmp.Or(why, whyAbsent)
	}

	if mayExist || found != nil {
		return found, ""
	}
	return nil, whyAbsent
}

// Supplies reports whether a key can be the file at a path.
func (s *Set) Supplies(file string) bool {
	key, whyAbsent := s.Find(file)
	return key != nil || whyAbsent == "" && s.ByName[path.Base(file)] != nil
}

// unneededFiles returns the paths to which only those bootstraps lead that no container starts.
func (s *Set) unneededFiles() map[string]bool {
	var started []*Key
	for _, c := range s.Containers {
		file, _ := bootstrapPath(c)
		_, key := c.Find(file)
		if file == "" || s.byKey[key] == nil { // it may start any
			return nil
		}
		started = append(started, s.byKey[key])
	}
	if len(started) == 0 {
		return nil
	}

	unneeded := s.filesOf(grouping.Where(s.Keys, func(key *Key) bool { return key.IsBootstrap }))
	for file := range s.filesOf(started) {
		delete(unneeded, file)
	}
	return unneeded
}

// filesOf returns the paths to which some keys lead, also through other keys.
func (s *Set) filesOf(keys []*Key) map[string]bool {
	files := map[string]bool{}
	for i := 0; i < len(keys); i++ {
		for _, file := range grouping.Map(keys[i].References, path.Clean) {
			if files[file] {
				continue
			}

			files[file] = true
			if key, _ := s.findMounted(file); key != nil {
				keys = append(keys, key)
			} else {
				keys = append(keys, s.ByName[path.Base(file)]...)
			}
		}
	}
	return files
}

// AbsentMessage words a reason that Find gives.
func AbsentMessage(file, why string) string {
	return fmt.Sprintf("the file %q does not exist, because %s", file, why)
}

// AbsentFiles yields each file of xDS resources to which a bootstrap leads, and that its container lacks. It says why. missing are
// the references for which the loader has found no key.
func (s *Set) AbsentFiles(missing []string) iter.Seq2[string, string] {
	return func(yield func(file, why string) bool) {
		loaded := slices.DeleteFunc(slices.Clone(s.Keys), func(key *Key) bool { return !key.IsBootstrap })
		isSeen := map[string]bool{}
		for i := 0; i < len(loaded); i++ {
			for _, file := range loaded[i].References {
				if isSeen[file] {
					continue
				}
				isSeen[file] = true

				hasResources := slices.ContainsFunc(s.ByName[path.Base(file)], func(key *Key) bool { return key.IsConfiguration && !key.IsBootstrap })
				if key, why := s.Find(file); key != nil {
					loaded = append(loaded, key)
				} else if why != "" && (hasResources || slices.Contains(missing, file)) && !yield(file, why) {
					return
				}
			}
		}
	}
}

// startsDirectly reports whether each bootstrap of an object is one from which a container starts Envoy, so that it is used as it is.
func (m *builtMap) startsDirectly() bool {
	isStarted := map[string]bool{}
	for _, c := range m.containers {
		file, isDirect := bootstrapPath(c)
		if _, key := c.Find(file); key != nil && isDirect {
			isStarted[key.Name] = true
		}
	}
	return !slices.ContainsFunc(m.keys, func(key *Key) bool { return key.IsBootstrap && !isStarted[key.Name] })
}

// AbsentBootstrap returns the path from which a container starts Envoy, and why it is certain to lack that file, or "".
func (x *Index) AbsentBootstrap(c *kustomize.Container) (file, why string) {
	file, isDirect := bootstrapPath(c)
	if file == "" {
		return "", ""
	}
	hasBootstrap := slices.ContainsFunc(c.Offered, func(o *kustomize.Object) bool { return x.maps[o].hasBootstrap })
	return file, absence(c, file, isDirect && hasBootstrap)
}
