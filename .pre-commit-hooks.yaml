# The hook checks the whole repository, because a change to one file can break another that refers to it.
- id: edsctl-validate
  name: edsctl validate
  description: Check Envoy configuration and endpoint assignments
  language: golang
  entry: edsctl validate --allow-empty
  stages: [pre-commit]
  minimum_pre_commit_version: 3.2.0 # the first with this name for the stage
  always_run: true # pre-commit does not count deleted files as changes
  pass_filenames: false
