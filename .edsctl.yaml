exclude: [testdata]
