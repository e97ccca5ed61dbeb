version: "2"
run:
  build-tags: [e2e, ingress, browser]
linters:
  default: standard
  settings:
    errcheck:
      # Messages go to standard error, or to a buffered writer whose Flush reports the error.
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln]
    staticcheck:
      # The defaults, without refactoring suggestions and deprecation: reading deprecated API fields is edsctl's job.
      # ST1005 is off because errors that quote Envoy keep its capital letters.
      checks: [all, -QF*, -SA1019, -ST1003, -ST1005, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
