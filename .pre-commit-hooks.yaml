# The hook checks the whole repository, because a change to one file can break another that refers to it.
- id: edsctl-validate
  name: edsctl validate
  description: Check Envoy configuration and endpoint assignments
  language: golang
  entry: edsctl validate --allow-empty
  files: \.(ya?ml|jsonl?|pb|pb_text|textproto|conf)$
  pass_filenames: false
