package cli

const selectorsHelp = `A selector picks endpoints of an assignment:

  all                            every endpoint
  cluster=c                      those of one cluster, by its name or its assignment's
  priority=0                     those of a priority (0 is the highest)
  192.0.2.1:80  eu/a             an address or a locality, as tables print it
  locality=eu/a                  those of exactly this locality
  region=r  zone=z  sub_zone=s   by one part of the locality
  address=192.0.2.0/24           by address: a CIDR, an IP, IP:port, or what stands in the address as written;
                                 a proxy's host also by the name that its DNS cluster lists
  hostname=h                     by the endpoint's hostname
  health=DEGRADED                by health_status, in any case
  metadata.envoy.lb.version=v1   by metadata: namespace, key, value
  version=v1                     by an envoy.lb label, for any key that is not close to one of those above
  'zone!=a'                      the other endpoints, also those without the label

So that a typing error cannot select everything, KEY!=VALUE matches nothing in an assignment where KEY=VALUE matches
nothing, unless the key is health.
Several joined with "," must all hold: "zone=a,health=HEALTHY". Double quotes keep a comma: 'hostname="a,b"'.
One list of addresses, localities or values of one key means any of them: "192.0.2.1,192.0.2.3", "zone=a,zone=b".
A selector or a member of a list that matches nothing is an error that names near values.`
