# Other projects' tests and tools, against a server of our own or a node. They are installed on first use (tools.py), which takes some minutes.
interop_server = executable('interop_server', 'answer.c', 'conformance_service.c', 'conformance_types.c', 'grpc_testing_service.c', 'interop_server.c',
  include_directories: rpc_private, dependencies: [rpc_server_dep, rpc_json_dep, nghttp2, uv, cc.find_library('dl', required: false)])
foreach name : ['conformance', 'grpc_interop']
  test(name, python, args: [files('test_' + name + '.py'), interop_server],
    suite: ['interop', 'full'], env: integration_environment, timeout: 100)
endforeach
foreach name : ['h2spec', 'reflection_tools']
  test(name, python, args: files('test_' + name + '.py'),
    suite: ['interop', 'integration', 'full'], env: integration_environment, depends: [holdfastd, holdfast, integration_stubs], timeout: 100)
endforeach
# Tools that read the OpenAPI documents of a node and a gateway.
foreach name : sanitized ? ['schemathesis'] : ['schemathesis', 'generated_clients']
  test(name, python, args: files('test_' + name + '.py'),
    suite: ['interop', 'integration', 'full'] + (name == 'generated_clients' ? ['releases'] : []),
    env: gate_environment, depends: [holdfastd, holdfast, gateway, integration_stubs], timeout: 1800)
endforeach
