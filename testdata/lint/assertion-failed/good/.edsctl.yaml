assert:
  web: ['healthy("all") >= 2']
