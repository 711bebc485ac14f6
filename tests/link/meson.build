# The directions of dependencies, proved twice. By the linker: every object of a folder goes into a program with an empty main and only the
# libraries that the folder may use; a symbol of any other is undefined and fails the build. By the includes: check-includes reads the sources
# and fails on a header that the folder may not know, which also catches what is never linked (macros, inline functions, types).
#
# base knows nobody. daemon knows base, tls and libuv. tls knows base and OpenSSL. ledger knows base. storage knows base and the ledger's headers, for the store interface. raft knows
# base and libraft; its transport adds tls, libuv and protobuf-c. rpc knows base, tls, libuv and nghttp2; rpc/json base and protobuf-c; rpc's server both of
# them, llhttp, and the generated messages of the health service. client adds the public API and rpc's client half. cluster knows the public header of
# the client library, and how certificates are made; gateway the same header, how secrets are compared, a server on daemon and rpc, whose queues know nothing of rpc; so does
# jepsen, whose checkers know nothing of the ledger. trace knows base, daemon and rpc's client half. api, what a node tells of its own API, knows base, messages and the numbers of statuses. node/core, what a node does, knows ledger,
# storage and raft, and no libuv. node wires them all and is known by nobody.

link_checks = []
foreach each : [
    ['base', base_lib, [xxhash, isal]],
    ['daemon', daemon_lib, [base_dep, tls_dep, uv]],
    ['tls', tls_lib, [base_dep, openssl, threads]],
    ['tls-issue', tls_issue_lib, [base_dep, openssl]],
    ['tls-token', tls_token_lib, [base_dep, openssl]],
    ['archive', archive_lib, archive_libraries],
    ['ledger', ledger_lib, [base_dep, math]],
    ['state-check', state_check_lib, [base_dep, lz4]],
    ['storage', storage_lib, [base_dep, state_check_dep, rocksdb, lz4, threads]],
    ['raft', raft_lib, [base_dep, libraft]],
    ['raft-transport', raft_transport_lib, [raft_dep, tls_dep, uv, protobuf_c], [peer_proto_lib]],
    ['node-core', node_core_lib, [ledger_dep, storage_dep, raft_dep]],
    ['jwt', jwt_lib, [base_dep, rpc_json_dep, tls_token_dep, jansson, openssl]],
    ['rpc', rpc_lib, [base_dep, tls_dep, uv, nghttp2]],
    ['rpc-json', rpc_json_lib, [base_dep, protobuf_c, math]],
    ['rpc-server', rpc_server_lib, [base_dep, proto_dep, rpc_dep, rpc_json_dep, llhttp]],
    ['trace', trace_lib, [base_dep, daemon_dep, rpc_dep, otlp_dep, uv]],
    ['api', api_lib, [base_dep, reflection_proto_dep]],
    ['client', client_lib, [base_dep, proto_dep, rpc_dep]],
    ['cluster', cluster_lib, [base_dep, archive_dep, client_dep, tls_issue_dep, tls_token_dep, zlib, jansson, libzip, expat, threads, math]],
    ['gateway', gateway_lib, [base_dep, daemon_dep, libcurl_dep, trace_dep, client_dep, rpc_server_dep, gateway_proto_dep, tls_token_dep, jansson, rabbitmq, rdkafka, zlib]],
    ['jepsen', jepsen_lib, [base_dep, threads, math]],
  ]
  link_checks += executable('link-' + each[0], 'empty.c',
    objects: each[1].extract_all_objects(recursive: false),
    link_with: each.get(3, []),
    dependencies: each[2])
endforeach
alias_target('layers', link_checks)

test('includes', python,
  args: [files('check-includes'), meson.project_source_root()],
  suite: 'link',
  timeout: 30)
test('includes-self-test', python,
  args: [files('check-includes'), '--self-test'],
  suite: 'link',
  timeout: 30)

test('cycles', python,
  args: [files('check-cycles'), node_lib, node_core_lib],
  suite: 'link',
  timeout: 30)
test('include-cycles', python,
  args: [files('check-cycles'), '--includes', meson.project_source_root() / 'client/src',
    meson.project_source_root() / 'cluster/commands'],
  suite: 'link',
  timeout: 30)
test('cycles-self-test', python,
  args: [files('check-cycles'), '--self-test'],
  suite: 'link',
  timeout: 30)

test('no-planted', python,
  args: [files('no-planted'), holdfastd],
  suite: 'link',
  timeout: 30)

test('own-names', python,
  args: [files('own-names'), holdfast, gateway, holdfastd],
  suite: 'link',
  timeout: 30)
