# Conversion between protobuf and JSON. It is a separate library because libholdfast does not need it.
rpc_json_sources = files(
  'base64.c',
  'field_name.c',
  'json_input.c',
  'json_number.c',
  'json_path.c',
  'message_from_json.c',
  'message_from_query.c',
  'message_to_json.c',
  'read_message.c',
  'read_value.c',
  'well_known.c',
  'wire_fields.c',
  'wire_write.c',
  'write_number.c')
rpc_json_lib = static_library('rpc_json', rpc_json_sources,
  include_directories: '../include',
  dependencies: [base_dep, protobuf_c])
rpc_json_dep = declare_dependency(link_with: rpc_json_lib, include_directories: '.',
  dependencies: [base_dep, protobuf_c])
