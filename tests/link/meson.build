# Enforces the dependencies between folders, which each folder's README states, in two ways:
#
# - All objects of a folder are linked with an empty main and only the permitted libraries. Any other symbol is
#   undefined, and fails the build.
# - check-includes rejects headers that the folder may not use. This also covers macros, inline functions and types.

link_checks = []
foreach each : [
    ['base', base_lib, [xxhash, isal, resolv]],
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
    ['client', client_lib, [base_dep, proto_dep, rpc_dep, tls_token_dep]],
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
# The layers of ledger/README.md.
test('ledger-layers', python,
  args: [files('check-cycles'), '--layers', ledger_lib,
    'records_|(state|text_check|verdict|commands_lines)[.]',
    '(command_table|entry_codec|prefetch)[.]',
    'queries_(changes|time_bounds)[.]',
    'command[.]|commands_',
    'commands_(dispatch|batch|stock_approval)[.]',
    'ledger[.]',
    'queries_',
    'reports_|audit_'],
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

test('phrases', python,
  args: [files('test_phrases.py'), holdfastd],
  suite: 'link',
  timeout: 30)

test('rocksdb-calls', python,
  args: files('test_rocksdb_calls.py'),
  suite: 'link',
  timeout: 30)

test('own-names', python,
  args: [files('own-names'), holdfast, gateway, holdfastd],
  suite: 'link',
  timeout: 30)
