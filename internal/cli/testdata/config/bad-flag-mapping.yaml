flags: {client: {a: b}}
