# A node that purges after seconds, and offers the storage variants.
holdfastd_scale = executable('holdfastd-scale', node_main, 'storage_variant.c', '../peers/short_retention.c',
  include_directories: ['../../ledger', '../../storage'],
  link_args: '-Wl,--wrap=ledger_load_settings,--wrap=state_db_open,--wrap=state_options_new,--wrap=rocksdb_property_value',
  dependencies: node_dep)
