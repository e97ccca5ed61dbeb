assert:
  web: 'healthy("all") > 1'
