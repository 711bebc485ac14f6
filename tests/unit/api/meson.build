test('api-reflection',
  executable('api-reflection-test', 'reflection_test.c', dependencies: [api_dep, rpc_dep, cmocka], include_directories: test_support),
  suite: 'api', protocol: 'tap', env: ['CMOCKA_MESSAGE_OUTPUT=TAP'], timeout: 60)

test('api-openapi', find_program('/usr/bin/python3'), args: [files('openapi_test.py'), openapi, descriptors, gateway_openapi],
  suite: 'api', timeout: 120)

test('api-methods', find_program('/usr/bin/python3'), args: [files('methods_test.py'), descriptors], suite: 'api')
test('api-c-client', find_program('/usr/bin/python3'), args: [files('c_client_test.py'), descriptors], suite: 'api')
