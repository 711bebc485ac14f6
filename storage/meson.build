# What a node keeps on disk: the log, the manifest, the state database. Of ledger it knows the store interface only: a header.
ledger_store_dep = declare_dependency(include_directories: '../ledger/include', dependencies: base_dep)
# What needs no RocksDB: a simulator has another state database.
storage_log_sources = files(
  'backup.c',
  'checkpoint.c',
  'checkpoint_receiver.c',
  'data_directory.c',
  'directory_contents.c',
  'log_batch.c',
  'log_index.c',
  'log_recovery.c',
  'log_segments.c',
  'log_store.c',
  'manifest.c')
storage_sources = [storage_log_sources, files(
  'chunks.c',
  'file_posix.c',
  'flusher.c',
  'hot_records.c',
  'id_filter.c',
  'large_pages.c',
  'merging.c',
  'overlay.c',
  'overlay_order.c',
  'pace.c',
  'recent.c',
  'state_db.c',
  'state_db_interface.c',
  'state_options.c',
  'state_read.c')]
storage_lib = static_library('storage', storage_sources,
  include_directories: 'include', dependencies: [base_dep, ledger_store_dep, rocksdb, threads])
storage_dep = declare_dependency(link_with: storage_lib, include_directories: 'include',
  dependencies: [base_dep, ledger_store_dep, rocksdb, threads])
# The tests of storage see its private headers.
storage_private = include_directories('.')
