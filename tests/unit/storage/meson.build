# Tests of storage see its private headers, and run on the disk in memory wherever they can. What stands in for the
# disk and the database in tests and in the simulator (tests/lib) is tested here too.
storage_parsers = ['backup', 'checkpoint', 'checkpoint_receiver', 'log_batch', 'log_store_damage', 'manifest']
foreach path : [
    'directory/data_directory', 'directory/data_directory_snapshot', 'directory/manifest',
    'check/file_check', 'file_posix',
    'log/log_batch', 'log/log_index', 'log/log_mark', 'log/log_segments', 'log/log_store', 'log/log_store_damage',
    'log/log_store_reset', 'log/log_store_threads', 'log/log_store_trim',
    'memory_store', 'sim_files', 'sim_state', 'sim_states',
    'snapshot/backup', 'snapshot/checkpoint', 'snapshot/checkpoint_receiver', 'snapshot/snapshot_life',
    'state/hot_records', 'state/id_filter', 'state/merging', 'state/overlay', 'state/pace', 'state/recent',
    'state/state_db', 'state/state_db_checkpoint', 'state/state_db_files', 'state/state_db_kill',
    'state/sequential_gets', 'state/view_scans', 'state/state_db_prefetch', 'state/tombstones', 'state/slowness',
    'state/read_errors',
  ] + (sanitized ? [] : ['state/large_pages']) # with sanitizers there are none
  name = fs.name(path)
  test('storage_' + name,
    executable('test_storage_' + name, fs.parent(path) / 'test_@0@.c'.format(name), name.startswith('data_directory') ? 'data_directory_fixture.c' : [],
      include_directories: [test_support, storage_private],
      dependencies: [in_memory_dep, storage_dep, cmocka, threads]),
    suite: name in storage_parsers ? ['storage', 'asan'] : 'storage', protocol: 'tap', timeout: 120,
    env: ['CMOCKA_MESSAGE_OUTPUT=TAP'])
endforeach
# On a disk that fails when it is told to. A sanitizer's own library wants to come first, and works behind this one too.
test('storage_state_db_faults',
  executable('test_storage_state_db_faults', 'state/test_state_db_faults.c', include_directories: storage_private, dependencies: [storage_dep, cmocka]),
  suite: 'storage', protocol: 'tap', timeout: 120, depends: disk_faults,
  env: {'CMOCKA_MESSAGE_OUTPUT': 'TAP', 'LD_PRELOAD': disk_faults.full_path(),
        'ASAN_OPTIONS': asan_options + ':verify_asan_link_order=0'})
test('storage_file_deletions',
  executable('test_storage_file_deletions', 'state/test_file_deletions.c',
    include_directories: [test_support, storage_private], dependencies: [storage_dep, cmocka, threads],
    link_args: '-Wl,--wrap=rocksdb_iter_destroy,--wrap=rocksdb_checkpoint_object_create,--wrap=pthread_rwlock_wrlock'),
  suite: 'storage', protocol: 'tap', timeout: 120, env: ['CMOCKA_MESSAGE_OUTPUT=TAP'])
