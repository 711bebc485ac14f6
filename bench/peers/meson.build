# The load that etcd gets: Debian has no generator for it. The others bring theirs along.
etcd_proto = custom_target('proto-etcd_kv',
  input: 'etcd_kv.proto',
  output: ['etcd_kv.pb-c.c', 'etcd_kv.pb-c.h'],
  command: [protoc, '--plugin=protoc-gen-c=' + protoc_gen_c.full_path(), '-I@CURRENT_SOURCE_DIR@', '--c_out=@OUTDIR@', '@INPUT@'])
generated += etcd_proto
etcd_proto_lib = static_library('etcd_proto', etcd_proto, dependencies: protobuf_c, c_args: generated_args)
executable('etcd_load', 'etcd_load.c', '../../cluster/load/histogram.c', etcd_proto[1],
  link_with: etcd_proto_lib,
  include_directories: '../../cluster',
  dependencies: [rpc_dep, protobuf_c, uv, math])

holdfastd_short_retention = executable('holdfastd-short-retention', node_main, 'short_retention.c',
  include_directories: '../../ledger',
  link_args: '-Wl,--wrap=ledger_load_settings',
  dependencies: node_dep)
