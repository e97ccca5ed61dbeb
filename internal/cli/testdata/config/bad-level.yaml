rules: {port-zero: fatal}
