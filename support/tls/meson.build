# TLS contexts and sessions for clients and servers. Sessions work on buffers, not on sockets.
tls_sources = files('authorities.c', 'context.c', 'hosts.c', 'session.c', 'verify.c')
tls_lib = static_library('tls', tls_sources,
  include_directories: 'include',
  dependencies: [base_dep, openssl, threads])
tls_dep = declare_dependency(link_with: tls_lib, include_directories: 'include', dependencies: [base_dep, openssl, threads])
tls_private = include_directories('.') # for tests that include private headers

# Secrets and identities: sealed messages, user tokens and certificate subjects.
tls_token_lib = static_library('tls_token', 'seal.c', 'secret.c', 'subject.c', 'token.c', include_directories: 'include', dependencies: [base_dep, openssl])
tls_token_dep = declare_dependency(link_with: tls_token_lib, include_directories: 'include', dependencies: [base_dep, openssl])

# Issues certificates, for `holdfast cert` and the tests.
tls_issue_lib = static_library('tls_issue', 'issue.c', include_directories: 'include', dependencies: [base_dep, openssl])
tls_issue_dep = declare_dependency(link_with: tls_issue_lib, include_directories: 'include', dependencies: [base_dep, openssl])
