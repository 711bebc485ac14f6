# Replication: wraps libraft's core and enforces the rules in docs/internals/replication.md. This library does no I/O
# and does not depend on the ledger. Only transport/ uses libuv.
raft_core_sources = files(
  'apply.c', 'bootstrap.c', 'configuration.c', 'entry.c', 'feed.c',
  'filter_append.c', 'filter_shape.c', 'filter_term.c', 'filter_vote.c', 'freshness.c', 'halt.c',
  'limits.c', 'lost_log.c', 'membership.c', 'message.c', 'read_index.c', 'receive.c', 'replica.c', 'send.c', 'snapshot.c', 'start.c',
  'peer_session.c', 'sent_range.c', 'stall.c', 'tail.c', 'transfer.c', 'vote.c')
raft_lib = static_library('replication', raft_core_sources,
  include_directories: 'include', dependencies: [base_dep, libraft])
raft_dep = declare_dependency(link_with: raft_lib, include_directories: 'include', dependencies: [base_dep, libraft])
raft_private = include_directories('.') # for tests that use a replica's private headers
subdir('transport')
