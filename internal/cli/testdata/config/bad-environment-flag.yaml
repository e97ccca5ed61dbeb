environments:
  prod: {paths: [prod], flags: {fail-on: warning}}
