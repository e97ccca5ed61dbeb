# The hook checks the whole repository, because a change to one file can break another that refers to it.
- id: edsctl-validate
  name: edsctl validate
  description: Check Envoy configuration and endpoint assignments
  language: golang
  entry: edsctl validate --allow-empty
  always_run: true # pre-commit does not count deleted files as changes
  pass_filenames: false
