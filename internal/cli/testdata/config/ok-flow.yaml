{rules: {enum-case: info}}
