# Programs to compare with. The instructions of some are held against instructions.txt (tests/meson.build).
rpc_cost = executable('rpc_cost', 'rpc_cost.c', dependencies: [rpc_server_dep, tls_dep, tls_issue_dep, trace_dep, uv])
order_path = executable('order_path', 'order_path.c', '../tests/lib/memory_store.c', include_directories: '../tests/lib', dependencies: node_dep)
trace_cost = executable('trace_cost', 'trace_cost.c', dependencies: trace_dep)
json_cost = executable('json_cost', 'json_cost.c', dependencies: [rpc_json_dep, proto_dep])
door_cost = executable('door_cost', 'door_cost.c', dependencies: [gateway_dep, proto_dep])
subdir('peers')
