test('archive_library',
  executable('test_archive', 'test_archive.c', include_directories: test_support, dependencies: [archive_dep, cmocka]),
  suite: ['archive', 'asan'], protocol: 'tap', timeout: 60, env: ['CMOCKA_MESSAGE_OUTPUT=TAP'])
