ruls: {}
