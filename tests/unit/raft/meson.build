# raft/: one replica at a time, by hand-made messages. Whole clusters are in tests/sim.
replica_fixture = static_library('replica_fixture', 'replica_fixture.c',
  include_directories: [raft_private, test_support], dependencies: [raft_dep, cmocka])
foreach name : ['bootstrap', 'tail', 'filter', 'start', 'log', 'peer', 'leader', 'send', 'membership', 'read', 'freshness', 'snapshot', 'install', 'transfer', 'stall']
  test('replica_' + name,
    executable('replica_' + name + '_test', 'replica_' + name + '_test.c',
      link_with: replica_fixture, include_directories: [raft_private, test_support], dependencies: [raft_dep, cmocka]),
    suite: 'raft', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
endforeach
test('replica_update',
  executable('replica_update_test', 'replica_update_test.c', link_args: '-Wl,--wrap=raft_step',
    link_with: replica_fixture, include_directories: [raft_private, test_support], dependencies: [raft_dep, cmocka]),
  suite: 'raft', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
subdir('transport')
