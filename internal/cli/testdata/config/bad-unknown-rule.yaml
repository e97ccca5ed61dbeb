rules: {port-zeor: info}
