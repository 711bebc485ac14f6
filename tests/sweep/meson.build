# Fails each disk call of an operation once (README.md).
disk_calls = shared_library('disk_calls', 'disk_calls.c',
  c_args: ['-U_FILE_OFFSET_BITS', '-U_FORTIFY_SOURCE'], override_options: ['b_sanitize=none'])
holdfastd_sweep = executable('holdfastd-sweep', node_main, 'sweep_node.c', dependencies: node_dep, include_directories: storage_private,
  link_args: '-Wl,--wrap=rocksdb_open,--wrap=rocksdb_release_snapshot,--wrap=id_filter_start,--wrap=build_wall_ms,--wrap=ledger_clock_begin_term,--wrap=scrubber_upkeep')
sweep_programs = [holdfastd_sweep, disk_calls, holdfastd, holdfast, integration_stubs]

test('disk_sweep_short', python, args: files('test_sweep.py'), depends: sweep_programs, timeout: sanitized ? 3000 : 600,
  env: integration_variables + {'HOLDFAST_SWEEP_SAMPLE': sanitized ? '20' : '4'},
  suite: sanitized ? ['integration', 'full'] : 'integration')
foreach part : sanitized ? [] : [1, 2, 3, 4, 5, 6, 7, 8]
  test('disk_sweep_@0@'.format(part), python, args: [files('test_sweep.py'), '--part', '@0@/8'.format(part)],
    depends: sweep_programs, timeout: 4800, env: integration_environment, suite: ['sweep', 'integration', 'full'])
endforeach
