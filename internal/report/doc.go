// Package report has the parts that several reports share: notes, the gaps of an incomplete run, overviews, common words, and
// the writers of JSON and YAML. What only one report uses belongs in that report's package.
package report
