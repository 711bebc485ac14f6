test('base', executable('base-test', 'base_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('address', executable('address_test', 'address_test.c', dependencies: [base_dep, cmocka]),
  suite: ['base', 'asan'], protocol: 'tap', env: {'CMOCKA_MESSAGE_OUTPUT': 'TAP'}, timeout: 60)
test('text-reader', executable('text_reader_test', 'text_reader_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('amount', executable('amount_test', 'amount_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('part-window', executable('part_window_test', 'part_window_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('derived-id', executable('derived_id_test', 'derived_id_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('listening', executable('listening_test', 'listening_test.c', dependencies: [base_dep, cmocka], link_args: ['-Wl,--wrap=getaddrinfo']),
  suite: 'base', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('machine-memory', executable('machine_memory_test', 'machine_memory_test.c', dependencies: [base_dep, cmocka]),
  suite: 'base', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('srv', executable('srv_test', 'srv_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('first-bytes', executable('first_bytes_test', 'first_bytes_test.c', dependencies: [base_dep, cmocka]),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
embedded_test_files = custom_target('embedded_test_files', input: 'embed_test.c', output: 'embedded_test_files.c', command: embed)
test('embed', executable('embed_test', 'embed_test.c', embedded_test_files, dependencies: [base_dep, cmocka], include_directories: test_support),
  args: files('embed_test.c'), suite: 'base', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
test('json-text', executable('json_text_test', 'json_text_test.c', dependencies: [base_dep, cmocka], include_directories: test_support),
  suite: ['base', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)

# For tests that run both ends of a connection on one loop: a clock that ignores scheduling delays.
loop_clock_dep = declare_dependency(dependencies: [uv, cmocka],
  link_whole: static_library('loop_clock', '../../../lib/loop_clock.c', dependencies: [uv, cmocka]))
test('loop-clock', executable('loop_clock_test', 'loop_clock_test.c', dependencies: loop_clock_dep, include_directories: test_support),
  suite: 'base', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
