# Private headers are seen here, so that frames can be made wrong on purpose and states be looked at.
transport_fixture = static_library('transport_fixture', 'fixture.c', 'frame_fixture.c', peer_proto[1],
  include_directories: raft_transport_private, dependencies: [raft_transport_dep, tls_fixture_dep, cmocka])
foreach name : ['frame', 'frame_damage', 'hello', 'transport', 'transport_dial', 'transport_accept', 'transport_peers', 'transport_bulk', 'transport_tls']
  program = executable(name + '_test', name + '_test.c', peer_proto[1],
    link_with: transport_fixture, include_directories: [raft_transport_private, tls_private],
    dependencies: [raft_transport_dep, tls_fixture_dep, name.startswith('transport') ? loop_clock_dep : cmocka],
    link_args: name == 'transport_tls' ? ['-Wl,--wrap=tls_session_receive'] : [])
  test(name, program, suite: name in ['frame', 'frame_damage', 'hello'] ? ['raft', 'asan'] : 'raft',
    protocol: 'tap', env: {'CMOCKA_MESSAGE_OUTPUT': 'TAP'}, timeout: 60)
  if name in ['transport', 'transport_dial', 'transport_accept', 'transport_peers', 'transport_bulk']
    test(name + '_in_tls', program, suite: 'raft', protocol: 'tap', env: {'CMOCKA_MESSAGE_OUTPUT': 'TAP', 'HOLDFAST_TEST_TLS': '1'}, timeout: 60)
  endif
endforeach
