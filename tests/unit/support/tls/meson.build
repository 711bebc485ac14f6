tls_fixture = static_library('tls_fixture', 'tls_fixture.c', dependencies: [tls_issue_dep, cmocka], include_directories: test_support)
tls_fixture_dep = declare_dependency(link_with: tls_fixture, include_directories: '.', dependencies: [tls_issue_dep])
foreach name : ['context', 'session', 'issue', 'token']
  test('tls-' + name,
    executable('test_tls_' + name, 'test_' + name + '.c',
      dependencies: [tls_dep, tls_token_dep, tls_fixture_dep, cmocka], include_directories: test_support),
    suite: 'tls', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
endforeach
