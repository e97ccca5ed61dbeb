environments:
  prod: {flags: {gate: harm}}
