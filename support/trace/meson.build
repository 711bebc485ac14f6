# Tracing: W3C Trace Context, and export to a collector with OTLP. It does not depend on the ledger.
otlp = custom_target('trace-proto',
  input: 'proto/otlp.proto',
  output: ['otlp.pb-c.c', 'otlp.pb-c.h'],
  command: [generate_proto, protoc, protoc_gen_c, '@CURRENT_SOURCE_DIR@', well_known, '@OUTDIR@', 'proto', 'otlp'])
generated += otlp
otlp_lib = static_library('otlp', otlp, include_directories: include_directories('.'), dependencies: protobuf_c, c_args: generated_args)
otlp_dep = declare_dependency(link_with: otlp_lib, sources: otlp[1], include_directories: include_directories('.', is_system: true),
  dependencies: protobuf_c)
trace_lib = static_library('trace', 'context.c', 'tracer.c', include_directories: 'include', dependencies: [base_dep, daemon_dep, rpc_dep, otlp_dep, uv])
trace_dep = declare_dependency(link_with: trace_lib, include_directories: 'include', dependencies: [base_dep, daemon_dep, rpc_dep, uv])
