anchors:
- &v1 {filter_metadata: {envoy.lb: {version: v1}}}
- &v2 {filter_metadata: {envoy.lb: {version: v2}}}
- &byVersion {subset_selectors: [{keys: [version]}]}
- &host1 [{lb_endpoints: [{endpoint: {address: {pipe: {path: 1.sock}}}, metadata: *v1}]}]
- &host2 [{lb_endpoints: [{endpoint: {address: {pipe: {path: 2.sock}}}, metadata: *v2}]}]
- &web {name: web, load_assignment: {cluster_name: web, endpoints: *host1}}
- &webWithSubsets {<<: *web, lb_subset_config: *byVersion}
- &emptyWeb {name: web, load_assignment: {cluster_name: web}}
- &droppingWeb
  name: web
  load_assignment: {cluster_name: web, endpoints: *host1, policy: {drop_overloads: [{category: all, drop_percentage: {numerator: 100}}]}}
- &generatedWeb {name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./web.yaml}}}}
- &spare {name: spare, load_assignment: {cluster_name: spare, endpoints: *host2}}
- &spareWithSubsets {<<: *spare, lb_subset_config: *byVersion}
- &spareWithDefault
  <<: *spare
  lb_subset_config: {subset_selectors: [{keys: [version], fallback_policy: NO_FALLBACK}], fallback_policy: ANY_ENDPOINT}
- &closedSpare {<<: *spare, circuit_breakers: {thresholds: [{priority: HIGH, max_requests: 0}]}}
- &emptySpare {name: spare, load_assignment: {cluster_name: spare}}
- &both
  name: both
  lb_policy: CLUSTER_PROVIDED
  cluster_type:
    name: envoy.clusters.aggregate
    typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [web, spare]}
- &composite
  name: composite
  lb_policy: CLUSTER_PROVIDED
  cluster_type:
    name: envoy.clusters.composite
    typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.composite.v3.ClusterConfig, clusters: [{name: web}]}
- &toWeb {match: {prefix: /}, route: {cluster: web}}
- &toV1 {match: {prefix: /}, route: {cluster: web, metadata_match: *v1}}
- &toBoth {match: {prefix: /}, route: {cluster: both}}
- &byHeader {match: {prefix: /any}, route: {cluster_header: x-cluster}}
- &router {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}
- &authorizeAtWeb
  name: authorize
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
    http_service: {server_uri: {uri: web, cluster: web, timeout: 60s}}
- &authorizeAtBoth
  name: authorize
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
    http_service: {server_uri: {uri: both, cluster: both, timeout: 60s}}
- &versionFromHeader
  name: version
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config
    request_rules: [{header: x-version, on_header_present: {metadata_namespace: envoy.lb, key: version}}]
- &script
  name: script
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
    default_source_code:
      inline_string: |
        function envoy_on_request(handle)
          local reply = handle:httpCall("w" .. "eb", {[":method"] = "GET", [":path"] = "/", [":authority"] = "a"}, "", 60000)
          if reply[":status"] ~= "200" then handle:respond({[":status"] = "403"}, "") end
        end

cases:
# Conditions

- name: one more method
  old: {routes: [{match: {prefix: /, headers: [{name: ":method", string_match: {exact: PUT}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: ":method", string_match: {safe_regex: {regex: 'PUT|POST'}}}]}, route: {cluster: web}}]}
  request: {method: PUT}
  verdict: pass

- name: one method fewer
  old: {routes: [{match: {prefix: /, headers: [{name: ":method", string_match: {safe_regex: {regex: 'PUT|POST'}}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: ":method", string_match: {exact: POST}}]}, route: {cluster: web}}]}
  request: {method: PUT}
  lost: true
  verdict: fail

- name: any value of a query parameter
  old: {routes: [{match: {prefix: /, query_parameters: [{name: q, string_match: {exact: a}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, query_parameters: [{name: q, present_match: true}]}, route: {cluster: web}}]}
  request: {path: "/?q=a"}
  verdict: pass

- name: a query parameter needs a value
  old: {routes: [{match: {prefix: /, query_parameters: [{name: q, present_match: true}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, query_parameters: [{name: q, string_match: {safe_regex: {regex: '.+'}}}]}, route: {cluster: web}}]}
  request: {path: "/?q"}
  lost: true
  verdict: fail

- name: case is ignored
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: ks}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: KS, ignore_case: true}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [ks]}}
  verdict: pass

- name: an expression does not ignore case
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: a, ignore_case: true}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a|b'}, ignore_case: true}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [A]}}
  lost: true
  verdict: fail

- name: a value with a space is lost
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a.b'}}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a\S+'}}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [a b]}}
  lost: true
  verdict: fail

- name: a value with an umlaut is lost
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a|ü'}}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a|b'}}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [ü]}}
  lost: true
  verdict: fail

- name: an umlaut has two bytes
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: ü}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: '.'}}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [ü]}}
  lost: true
  verdict: review

- name: the missing header is lost
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, present_match: false}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: a}, invert_match: true}]}, route: {cluster: web}}]}
  lost: true
  verdict: fail

- name: fewer values are excluded
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a|b'}}, invert_match: true}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: a}, invert_match: true}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [c]}}
  verdict: pass

- name: a repeated header has an excluded value
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: a}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: b}, invert_match: true}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [a, b]}}
  lost: true
  verdict: review

- name: an empty exact_match took every value
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, exact_match: ""}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: '|x'}}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [b]}}
  lost: true
  verdict: fail

- name: a wider range
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, range_match: {start: 1, end: 5}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, range_match: {start: 0, end: 9}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: ["4"]}}
  verdict: pass

- name: a range lacks one number of a list
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: '1|2|9'}}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, range_match: {start: 1, end: 5}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: ["9"]}}
  lost: true
  verdict: fail

- name: a range took leading zeros
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, range_match: {start: 1, end: 5}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: '[0-9]'}}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: ["01"]}}
  lost: true
  verdict: review

- name: an expression is just too large
  old: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {exact: a}}]}, route: {cluster: web}}], clusters: [*web]}
  new: {routes: [{match: {prefix: /, headers: [{name: x-a, string_match: {safe_regex: {regex: 'a|b{100}'}}}]}, route: {cluster: web}}]}
  request: {headers: {x-a: [a]}}
  lost: true
  verdict: fail

# Generated files

- name: one more generated file
  old: {routes: [*toWeb], clusters: [*generatedWeb]}
  new: {clusters: [*generatedWeb, {name: cart, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./cart.yaml}}}}]}
  verdict: review
  generated: [web, cart]

- name: the generator does not know the new file
  old: {routes: [*toWeb], clusters: [*generatedWeb]}
  new: {clusters: [*generatedWeb, {name: cart, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./cart.yaml}}}}]}
  lost: true
  verdict: review
  generated: [web]

- name: a file in another directory
  old: {routes: [*toWeb], clusters: [*generatedWeb]}
  new: {clusters: [*generatedWeb, {name: cart, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./eds/cart.yaml}}}}]}
  lost: true
  verdict: fail
  generated: [web, cart]

- name: a typo in the path of a generated file
  old: {routes: [*toWeb], clusters: [*generatedWeb]}
  new: {clusters: [{name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./webs.yaml}}}}]}
  lost: true
  verdict: fail
  generated: [web]

# First subsets

- name: every route selects a subset
  old: {routes: [*toWeb], clusters: [*web]}
  new: {routes: [*toV1], clusters: [*webWithSubsets]}
  verdict: pass

- name: the selected subset is empty
  old: {routes: [*toWeb], clusters: [*web]}
  new: {routes: [{match: {prefix: /}, route: {cluster: web, metadata_match: *v2}}], clusters: [*webWithSubsets]}
  lost: true
  verdict: fail

- name: one route selects no subset
  old: {routes: [&api {match: {prefix: /api}, route: {cluster: web}}, *toWeb], clusters: [*web]}
  new: {routes: [*api, *toV1], clusters: [*webWithSubsets]}
  request: {path: /api}
  lost: true
  verdict: fail

- name: subsets come with a drop
  old: {routes: [*toWeb], clusters: [*web]}
  new: {routes: [*toV1], clusters: [{<<: *droppingWeb, lb_subset_config: *byVersion}]}
  lost: true
  verdict: fail

- name: a header names the cluster with subsets
  old: {routes: [*byHeader, *toWeb], clusters: [*web]}
  new: {routes: [*byHeader, *toV1], clusters: [*webWithSubsets]}
  request: {path: /any, headers: {x-cluster: [web]}}
  lost: true
  verdict: fail

- name: a filter calls the cluster with subsets
  old: {routes: [*toWeb], clusters: [*web], filters: [*authorizeAtWeb, *router]}
  new: {routes: [*toV1], clusters: [*webWithSubsets]}
  lost: true
  verdict: fail

- name: a filter calls its aggregate
  old: {routes: [*toWeb], clusters: [*both, *web, *spare], filters: [*authorizeAtBoth, *router]}
  new: {routes: [*toV1], clusters: [*both, *webWithSubsets, *spare]}
  lost: true
  verdict: fail

# Aggregate clusters

- name: the standby takes over
  old: {routes: [*toBoth], clusters: [*both, *web, *spare]}
  new: {clusters: [*both, *emptyWeb, *spare]}
  verdict: review
  reason: requests of both fail over from web to spare

- name: the standby is emptied
  old: {routes: [*toBoth], clusters: [*both, *web, *spare]}
  new: {clusters: [*both, *web, *emptySpare]}
  verdict: review
  reason: requests of both are still served, but may fail if they need the member spare

- name: a member drops requests
  old: {routes: [*toBoth], clusters: [*both, *web, *spare]}
  new: {clusters: [*both, *droppingWeb, *spare]}
  verdict: review
  reason: the drops of web have no effect, because all requests come through both

- name: both members are emptied
  old: {routes: [*toBoth], clusters: [*both, *web, *spare]}
  new: {clusters: [*both, *emptyWeb, *emptySpare]}
  lost: true
  verdict: fail

- name: a route names the member
  old: {routes: [*api, *toBoth], clusters: [*both, *web, *spare]}
  new: {clusters: [*both, *emptyWeb, *spare]}
  request: {path: /api}
  lost: true
  verdict: fail

- name: a header names the member
  old: {routes: [*byHeader, *toBoth], clusters: [*both, *web, *spare]}
  new: {clusters: [*both, *emptyWeb, *spare]}
  request: {path: /any, headers: {x-cluster: [web]}}
  lost: true
  verdict: fail

- name: a filter calls the member
  old: {routes: [*toBoth], clusters: [*both, *web, *spare], filters: [*authorizeAtWeb, *router]}
  new: {clusters: [*both, *emptyWeb, *spare]}
  lost: true
  verdict: fail

- name: a script calls the member
  old: {routes: [*toBoth], clusters: [*both, *web, *spare], filters: [*script, *router]}
  new: {clusters: [*both, *emptyWeb, *spare]}
  lost: true
  verdict: fail

- name: a composite cluster has the member
  old: {routes: [{match: {prefix: /api}, route: {cluster: composite}}, *toBoth], clusters: [*both, *web, *spare, *composite]}
  new: {clusters: [*both, *emptyWeb, *spare, *composite]}
  request: {path: /api}
  lost: true
  verdict: fail

- name: the standby has the route's subset
  old: {routes: [{match: {prefix: /}, route: {cluster: both, metadata_match: *v2}}], clusters: [*both, *web, *spareWithSubsets]}
  new: {clusters: [*both, *emptyWeb, *spareWithSubsets]}
  verdict: review

- name: the standby lacks the route's subset
  old: {routes: [{match: {prefix: /}, route: {cluster: both, metadata_match: *v1}}], clusters: [*both, *web, *spareWithDefault]}
  new: {clusters: [*both, *emptyWeb, *spareWithDefault]}
  lost: true
  verdict: fail

- name: the standby lacks a filter's subset
  old: {routes: [*toBoth], clusters: [*both, *web, *spareWithDefault], filters: [*versionFromHeader, *router]}
  new: {clusters: [*both, *emptyWeb, *spareWithDefault]}
  request: {headers: {x-version: [v1]}}
  lost: true
  verdict: fail

- name: the standby's breaker is closed
  old: {routes: [{match: {prefix: /}, route: {cluster: both, priority: HIGH}}], clusters: [*both, *web, *closedSpare]}
  new: {clusters: [*both, *emptyWeb, *closedSpare]}
  lost: true
  verdict: fail

- name: the standby's breaker is closed for another priority
  old: {routes: [*toBoth], clusters: [*both, *web, *closedSpare]}
  new: {clusters: [*both, *emptyWeb, *closedSpare]}
  verdict: review

- name: the emptied member gets subsets, and the standby's breaker is closed
  old: {routes: [{match: {prefix: /}, route: {cluster: both, priority: HIGH, metadata_match: *v1}}], clusters: [*both, *web, *closedSpare]}
  new: {clusters: [*both, {<<: *emptyWeb, lb_subset_config: *byVersion}, *closedSpare]}
  lost: true
  verdict: fail
