# The tools that judge the rest: each must be able to fail.
foreach name : ['coverage_report', 'folder_sizes', 'lint', 'test_results']
  test('tools-' + name, python, args: files('test_@0@.py'.format(name)), suite: 'scripts', timeout: 120)
endforeach
test('version-copies', python, args: [files('../../tools/version.py'), '--check'], suite: 'scripts', timeout: 30)
