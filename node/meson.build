subdir('core')
subdir('jwt')
# holdfastd: wires the other folders together. Everything but main.c is a library, so that its parts can be tested.
node_sources = files(
  'access/access.c', 'access/caller.c', 'access/callers.c', 'access/credentials.c', 'access/login.c', 'access/needs.c', 'access/scope.c', 'access/scope_commands.c', 'access/scope_reads.c', 'access/users.c',
  'access_options.c', 'addresses.c', 'admission.c', 'answer_first.c', 'backup_copy.c', 'backup_service.c', 'build.c', 'bulk_sender.c', 'call_limits.c', 'certificates.c', 'call_trace.c', 'call_trace_spans.c', 'cluster_change.c', 'cluster_service.c', 'command_reader.c', 'config_check.c', 'data_path.c', 'decode_arena.c', 'forwarder.c', 'hot_skus.c',
  'identity.c', 'json_needs.c', 'ledger_service.c', 'log_writer.c', 'member_view.c', 'message_check.c', 'metrics.c', 'new_cluster.c', 'node.c', 'option_members.c', 'option_table.c', 'options.c', 'peers.c',
  'page_token.c', 'pages.c', 'pending_call.c', 'proto_time.c', 'query.c', 'query_checks.c', 'query_gets.c', 'query_history.c', 'query_lists.c', 'query_sums.c', 'query_settings.c', 'query_users.c', 'read_only.c', 'recovery.c', 'reflection_service.c', 'refusals.c', 'reload.c', 'reply.c', 'reply_users.c', 'restore.c', 'result_reply.c', 'service.c', 'shared_options.c', 'snapshot_service.c', 'stopping.c',
  'token_bucket.c', 'upgrade_service.c', 'view_query.c', 'watch_batch.c', 'watch_feed.c', 'watch_filter.c', 'watch_position.c', 'watch_service.c', 'watches.c')
node_lib = static_library('node', node_sources, console_files,
  include_directories: '.',
  dependencies: [node_core_dep, base_dep, daemon_dep, proto_dep, ledger_dep, storage_dep, raft_dep, raft_transport_dep, rpc_server_dep, rpc_json_dep, trace_dep, api_dep, tls_dep, tls_token_dep, jwt_dep, uv])
node_dep = declare_dependency(link_with: node_lib, include_directories: '.',
  dependencies: [node_core_dep, base_dep, daemon_dep, proto_dep, ledger_dep, storage_dep, raft_dep, raft_transport_dep, rpc_server_dep, rpc_json_dep, trace_dep, api_dep, tls_dep, tls_token_dep, jwt_dep, uv, threads])
node_main = files('main.c')
holdfastd = executable('holdfastd', node_main, dependencies: node_dep, install: true)
