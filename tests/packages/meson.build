test('release', python, args: files('test_release.py'), suite: ['packages', 'integration', 'full'], env: integration_environment,
  depends: [holdfastd, gateway, holdfast, holdfast_shared, holdfast_static, manual_page, server_pages, release_ca_certificates, integration_stubs],
  timeout: 600)
foreach name : ['compose', 'helm', 'helm_safety']
  test(name, python, args: files('test_@0@.py'.format(name)), suite: ['packages', 'integration', 'full'], env: integration_environment,
    depends: [holdfastd, gateway, holdfast, integration_stubs], timeout: 240)
endforeach
test('image_sources', python, args: files('test_image_sources.py'), suite: ['packages', 'scripts'], timeout: 60)
test('library_sources', python, args: files('test_library_sources.py'), suite: ['packages', 'full'], env: integration_environment, timeout: 60)
test('helm_hook', python, args: files('test_helm_hook.py'), suite: 'packages', timeout: 120)
