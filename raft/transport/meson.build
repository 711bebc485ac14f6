# The connections between nodes. They are a separate library, so that the replica does no I/O and needs no libuv.
peer_proto = custom_target('proto-peer',
  input: 'peer.proto',
  output: ['peer.pb-c.c', 'peer.pb-c.h'],
  command: [protoc, '--plugin=protoc-gen-c=' + protoc_gen_c.full_path(), '-I@CURRENT_SOURCE_DIR@', '--c_out=@OUTDIR@', '@INPUT@'])
generated += peer_proto

peer_proto_lib = static_library('raft_peer_proto', peer_proto,
  dependencies: protobuf_c,
  c_args: ['-Wno-conversion', '-Wno-sign-conversion', '-Wno-pedantic', '-Wno-shadow', '-Wno-undef'])

raft_transport_private = include_directories('.')
raft_codec_sources = files('frame_decode.c', 'frame_encode.c')
raft_transport_sources = [
  raft_codec_sources,
  files('accept.c', 'bulk.c', 'connection.c', 'connection_tls.c', 'dial.c', 'hello.c', 'marks.c', 'node_hosts.c',
    'duplicates.c', 'peer_list.c', 'transport.c')]
raft_transport_lib = static_library('raft_transport', raft_transport_sources, peer_proto[1],
  include_directories: '../include',
  dependencies: [base_dep, tls_dep, raft_dep, uv, protobuf_c])
raft_transport_dep = declare_dependency(
  link_with: [raft_transport_lib, peer_proto_lib],
  include_directories: '../include',
  dependencies: [base_dep, tls_dep, raft_dep, uv, protobuf_c])
