# The manual: its links, its generated reference pages, and its commands and code samples.
test('manual-pages', python,
  args: files('test_pages.py'),
  suite: 'manual',
  env: integration_environment,
  depends: [holdfastd, holdfast, gateway],
  timeout: 60)
test('manual-samples', python,
  args: files('test_samples.py'),
  suite: ['manual', 'integration'],
  env: integration_environment,
  depends: [holdfastd, holdfast, gateway, holdfast_shared, integration_stubs],
  timeout: 600)
