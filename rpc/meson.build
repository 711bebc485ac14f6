# The RPC layer, on libuv: a gRPC client, and a server for gRPC, Connect and JSON. It has no inventory logic.
subdir('json')

rpc_args = []
# Debian 12 got this function in a security update. An nghttp2 without it has no reset rate limit to raise.
if cc.has_function('nghttp2_option_set_stream_reset_rate_limit', dependencies: nghttp2)
  rpc_args += '-DRPC_HAVE_STREAM_RESET_RATE_LIMIT'
endif
# Since nghttp2 1.67.
rpc_common_args = []
if cc.has_function('nghttp2_option_set_glitch_rate_limit', dependencies: nghttp2)
  rpc_common_args += '-DRPC_HAVE_GLITCH_RATE_LIMIT'
endif
# The client and the code that it shares with the server. Only these files go into libholdfast.
rpc_sources = files(
  'deadline_queue.c',
  'deferred_queue.c',
  'status.c',
  'wire.c',
  'client/client.c',
  'client/client_connection.c',
  'client/connection_pool.c',
  'client/request_outcome.c',
  'client/request_stream.c',
  'http/header_list.c',
  'http/http2_client_session.c',
  'http/http2_common.c',
  'protocols/grpc_framing.c')
rpc_lib = static_library('rpc', rpc_sources,
  c_args: rpc_common_args,
  include_directories: 'include',
  dependencies: [base_dep, tls_dep, nghttp2, uv])
rpc_dep = declare_dependency(link_with: rpc_lib, include_directories: 'include',
  dependencies: [base_dep, tls_dep, nghttp2, uv])

rpc_server_sources = files(
  'http/http1_server_response.c',
  'http/http1_server_session.c',
  'http/http2_server_response.c',
  'http/http2_server_session.c',
  'protocols/connect_query.c',
  'protocols/grpc_protocol.c',
  'protocols/route.c',
  'protocols/web_convert.c',
  'protocols/web_protocol.c',
  'protocols/web_guard.c',
  'protocols/web_page.c',
  'protocols/web_request.c',
  'server/call.c',
  'server/call_answer.c',
  'server/call_ending.c',
  'server/call_intake.c',
  'server/call_policy.c',
  'server/call_registry.c',
  'server/call_request.c',
  'server/call_times.c',
  'server/health.c',
  'server/pool_work.c',
  'server/server.c',
  'server/read_budget.c',
  'server/server_connection.c',
  'server/server_metrics.c',
  'server/protocol_detection.c',
  'server/server_timeouts.c',
  'server/server_session.c',
  'server/server_stream.c',
  'server/server_tls.c',
  'server/shedder.c',
  'server/socket_times.c',
  'server/stream_task.c')
rpc_server_lib = static_library('rpc_server', rpc_server_sources,
  c_args: rpc_args,
  dependencies: [rpc_dep, rpc_json_dep, proto_dep, tls_dep, llhttp])
rpc_server_dep = declare_dependency(link_with: rpc_server_lib, dependencies: [rpc_dep, proto_dep])
# Gives tests access to the private headers.
rpc_private = include_directories('.')
