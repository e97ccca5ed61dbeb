rules:
exclude:
flags:
overrides:
