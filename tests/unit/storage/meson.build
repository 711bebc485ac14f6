# Tests of storage see its private headers, and run on the disk in memory wherever they can. What stands in for the
# disk and the database in tests and in the simulator (tests/lib) is tested here too.
foreach name : [
    'backup', 'checkpoint', 'checkpoint_receiver', 'data_directory', 'data_directory_snapshot', 'file_posix', 'hot_records', 'id_filter', 'manifest', 'memory_store', 'merging', 'overlay', 'pace', 'recent',
    'sim_files', 'snapshot_life', 'sim_state', 'sim_states', 'state_db', 'state_db_checkpoint', 'state_db_files', 'state_db_kill',
    'log_batch', 'log_index', 'log_segments', 'log_store', 'log_store_damage', 'log_store_threads', 'log_store_reset', 'log_store_trim',
  ] + (sanitized ? [] : ['large_pages']) # with sanitizers there are none
  test('storage_' + name,
    executable('test_storage_' + name, 'test_' + name + '.c', name.startswith('data_directory') ? 'data_directory_fixture.c' : [],
      include_directories: [test_support, storage_private],
      dependencies: [in_memory_dep, storage_dep, cmocka, threads]),
    suite: 'storage', protocol: 'tap', timeout: 120,
    env: ['CMOCKA_MESSAGE_OUTPUT=TAP'])
endforeach
# On a disk that fails when it is told to. A sanitizer's own library wants to come first, and works behind this one too.
test('storage_state_db_faults',
  executable('test_storage_state_db_faults', 'test_state_db_faults.c', include_directories: storage_private, dependencies: [storage_dep, cmocka]),
  suite: 'storage', protocol: 'tap', timeout: 120, depends: disk_faults,
  env: {'CMOCKA_MESSAGE_OUTPUT': 'TAP', 'LD_PRELOAD': disk_faults.full_path(),
        'ASAN_OPTIONS': asan_options + ':verify_asan_link_order=0'})
