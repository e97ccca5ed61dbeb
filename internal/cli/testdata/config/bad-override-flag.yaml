overrides: [{paths: [a], flags: {output: json}}]
