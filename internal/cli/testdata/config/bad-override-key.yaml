overrides: [{paths: [a], exclude: [b]}]
