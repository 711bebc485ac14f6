# libholdfast. client_dep is for the project's own programs. What is installed is one shared and one static library that hold
# everything of ours they need, and show nothing but hf_*.
client_lib = static_library('client',
  'background.c', 'backup_calls.c', 'client_call.c', 'cluster.c', 'commands.c',
  'decode_adjustments.c', 'decode_cluster.c', 'decode_commands.c', 'decode_counts.c', 'decode_list.c', 'decode_orders.c', 'decode_parts.c', 'decode_past.c',
  'decode_settings.c', 'decode_stocks.c', 'decode_sums.c', 'decode_transfers.c', 'decode_users.c', 'decode_warehouses.c', 'decode_watch.c',
  'dispatch.c', 'encode.c', 'encode_command.c', 'encode_watch.c', 'endpoints.c', 'gather.c', 'guest.c',
  'method.c', 'names.c', 'object_arena.c', 'pauses.c', 'read_calls.c', 'request_id.c', 'retry.c', 'tls_files.c', 'watch.c', 'watch_stream.c',
  include_directories: 'include',
  dependencies: [base_dep, proto_dep, rpc_dep, uv, protobuf_c, threads])
client_dep = declare_dependency(link_with: client_lib, include_directories: 'include',
  dependencies: [base_dep, proto_dep, rpc_dep, uv, protobuf_c, threads])

holdfast_parts = [client_lib, rpc_lib, tls_lib, proto_lib, base_lib]
holdfast_needs = [uv, nghttp2, protobuf_c, openssl, isal, threads]

holdfast_map = meson.current_source_dir() / 'holdfast.map'
holdfast_shared = shared_library('holdfast',
  link_whole: holdfast_parts,
  link_args: '-Wl,--version-script=' + holdfast_map,
  link_depends: 'holdfast.map',
  dependencies: holdfast_needs,
  version: meson.project_version(),
  soversion: '0',
  install: true)

holdfast_static = custom_target('libholdfast.a',
  input: holdfast_parts,
  output: 'libholdfast.a',
  command: [find_program('static.sh'), '@OUTPUT@', '@INPUT@'],
  build_by_default: true,
  install: true,
  install_dir: get_option('libdir'))

install_headers('include/holdfast/holdfast.h', subdir: 'holdfast')
import('pkgconfig').generate(holdfast_shared,
  name: 'holdfast',
  filebase: 'holdfast',
  description: 'Client library of Holdfast, a replicated ledger of stock: reserve, deduct, release',
  libraries_private: holdfast_needs)

# As a program outside of the project is built: the public header and one library.
order_example = executable('order', 'examples/order.c', include_directories: 'include', link_with: holdfast_shared)
order_example_static = executable('order-static', 'examples/order.c', include_directories: 'include',
  link_with: holdfast_static, dependencies: holdfast_needs)
