// Package report has the parts that several reports share: notes, the gaps of an incomplete run, overviews, common words, and
// the writers of JSON and YAML. What only one report uses belongs in the view of its task.
//
// Package layout has the blocks of a report for people, htmlreport their HTML page, and findings the report of a validation.
package report
