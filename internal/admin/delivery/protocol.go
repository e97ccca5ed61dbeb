package delivery

// NameAssignments is the hint for a server that lists neither clusters nor assignments.
const NameAssignments = "if it serves only EDS, name the assignment with --name NAME or HOST:PORT/NAME"

// OlderAPI is the hint for a server that lacks a v3 service, unless older versions have been tried.
const OlderAPI = "an old server may speak --transport-version v2 --resource-version v2"
