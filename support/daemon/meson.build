# Code that all servers share: options, logging and signal handling. It does not depend on the ledger.
daemon_sources = files('audit_log.c', 'config_file.c', 'exposure.c', 'host_names.c', 'watched_file.c', 'log.c', 'log_file.c', 'log_options.c', 'option_report.c', 'option_list.c', 'option_sources.c', 'option_value.c', 'process.c',
  'process_metrics.c', 'reload.c', 'server_certificate.c', 'service_manager.c', 'trace_options.c')
daemon_lib = static_library('daemon', daemon_sources, include_directories: 'include', dependencies: [base_dep, tls_dep, uv, threads])
daemon_dep = declare_dependency(link_with: daemon_lib, include_directories: 'include', dependencies: [base_dep, tls_dep, uv, threads])
