test('trace-context',
  executable('test_trace_context', 'test_context.c', dependencies: [trace_dep, cmocka], include_directories: test_support),
  suite: ['trace', 'asan'], protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)
