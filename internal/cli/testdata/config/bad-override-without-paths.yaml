overrides: [{rules: {}}]
