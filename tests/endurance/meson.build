# Long runs that people start (./dev endurance), and the load they put on a cluster. ./dev test --full builds them and runs the load's own test.
order_load = executable('order-load', 'order_load.c', 'numbered_orders.c', dependencies: [cluster_dep, client_dep])

test('order_load', python,
  args: files('test_order_load.py'),
  suite: ['integration', 'full'],
  env: integration_environment,
  depends: [holdfastd, holdfast, order_load, integration_stubs],
  timeout: 90)

test('pauses', python, args: files('test_pauses.py'), suite: 'scripts', timeout: 10)

# Preloaded into a node, and built like tests/lib/disk_faults.c.
cloud_disk = shared_library('cloud_disk', 'cloud_disk.c',
  c_args: ['-U_FILE_OFFSET_BITS', '-U_FORTIFY_SOURCE'], override_options: ['b_sanitize=none'])
test('cloud_disk', python,
  args: files('test_cloud_disk.py'),
  suite: 'integration',
  env: gate_environment,
  depends: [holdfastd, holdfast, cloud_disk, integration_stubs],
  timeout: 600)

# ./dev endurance aged, and a few days of it as a test. A sanitized node cannot preload the probe.
if not sanitized
  aged_tools = [
    cloud_disk,
    shared_library('loop_probe', 'loop_probe.c'),
    executable('compact-state', 'compact_state.c', include_directories: storage_private, dependencies: storage_dep),
  ]
  alias_target('aged-tools', aged_tools)
  test('aged_short', python,
    args: files('test_aged.py'),
    suite: 'integration',
    env: gate_environment,
    depends: [holdfastd, holdfast, aged_tools, integration_stubs],
    timeout: 300)
  test('slow_store', python,
    args: files('test_slow_store.py'),
    suite: 'integration',
    env: gate_environment,
    depends: [holdfastd, holdfast, aged_tools, integration_stubs],
    timeout: 600)
endif
