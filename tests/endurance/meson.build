# Long runs that people start (./dev endurance), and the load they put on a cluster. ./dev test --full builds them and runs the load's own test.
order_load = executable('order-load', 'order_load.c', 'numbered_orders.c', dependencies: [cluster_dep, client_dep])

test('order_load', python,
  args: files('test_order_load.py'),
  suite: ['integration', 'full'],
  env: integration_environment,
  depends: [holdfastd, holdfast, order_load, integration_stubs],
  timeout: 90)

test('pauses', python, args: files('test_pauses.py'), suite: 'scripts', timeout: 10)
