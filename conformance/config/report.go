package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// causes groups Envoy's reasons for what edsctl does not check. The first match counts.
var causes = []struct {
	name    string
	pattern *regexp.Regexp
}{
	{"Envoy crashes", regexp.MustCompile(`^crash$`)},
	{"extension not registered for that place or in this build", regexp.MustCompile(`Didn't find a registered|could not find @type|Unable to unpack|Provided name for static`)},
	{"decoding or a declared constraint", regexp.MustCompile(`Proto constraint|Unable to parse JSON|unknown fields|Invalid duration`)},
	{"deprecated value that is no longer allowed", regexp.MustCompile(`(?i)Using .*deprecated`)},
	{"whether a less common filter ends its chain", regexp.MustCompile(`terminal filter`)},
	{"local files and certificates", regexp.MustCompile(`(?i)unable to open|invalid path|existing path|unable to read|certificate|cipher|curves|TLS|private key`)},
	{"cluster named by a filter, tracer or sink", regexp.MustCompile(`(?i)unknown gRPC client cluster|unknown cluster|collector cluster`)},
	{"config source of ADS, SDS or another service", regexp.MustCompile(`ApiConfigSource|API configs|(?i)config source|xDS|xdstp|\bADS\b`)},
	{"runtime, stats or overload settings", regexp.MustCompile(`(?i)layer|runtime|overload|resource monitor|stats|tag `)},
	{"other logic of a filter, route or listener", regexp.MustCompile(``)},
}

// constraintOrLookup matches the expected reasons for a broken constraint. Another one may hide an extension that does not validate.
var constraintOrLookup = regexp.MustCompile(`Proto constraint|Didn't find a registered|could not find @type|Unable to unpack|doesn't support virtual host`)

// unsupportedByMachine is part of Envoy's reason if it rejects a bootstrap that it accepts on another kernel.
const unsupportedByMachine = "MPTCP is not supported by the operating system"

// report prints the comparison and returns an error if there is a false reject or an unexpected miss.
func report(cases []testCase) error {
	var accepted, rejected, falseRejects int
	var misses []testCase
	for _, c := range cases {
		switch {
		case c.edsctl == "" && strings.Contains(c.envoy, unsupportedByMachine):
			fmt.Printf("skipped %s %q: %s\n", c.path, c.name, unsupportedByMachine)
		case c.envoy == "" && c.edsctl == "":
			accepted++
		case c.envoy == "":
			falseRejects++
			fmt.Printf("FALSE REJECT %s %q: %.300s\n", c.path, c.name, c.edsctl)
		case c.edsctl == "":
			misses = append(misses, c)
		default:
			rejected++
			if *verbose && strings.HasPrefix(c.edsctl, "config-constraint") && !constraintOrLookup.MatchString(c.envoy) {
				fmt.Printf("other reason %s %q: %.160s\n", c.path, c.name, c.envoy)
			}
		}
	}
	fmt.Printf("%d bootstraps against Envoy %s: both accept %d, Envoy rejects %d, of which %d are missed, %d false rejects\n",
		len(cases), *version, accepted, rejected+len(misses), len(misses), falseRejects)
	err := checkMisses(misses, rejected)
	for _, cause := range causes {
		var lines []string
		misses = slices.DeleteFunc(misses, func(c testCase) bool {
			matches := cause.pattern.MatchString(c.envoy)
			if matches {
				lines = append(lines, fmt.Sprintf("        %s %q: %.160s\n", c.path, c.name, c.envoy))
			}
			return matches
		})
		if len(lines) > 0 {
			fmt.Printf("%6d  %s\n", len(lines), cause.name)
		}
		if *verbose {
			fmt.Print(strings.Join(lines, ""))
		}
	}
	if falseRejects > 0 {
		err = errors.Join(err, errors.New("edsctl rejects bootstraps that Envoy accepts"))
	}
	return err
}
