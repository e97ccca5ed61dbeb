hosts: [192.0.2.1, 192.0.2.2]
secret: false
