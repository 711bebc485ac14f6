# What needs no cluster: parsers, the plan, output, figures; and the verbs over a stand-in for the client library.
foreach path : [
    'cli/arguments', 'cli/moment', 'cli/words',
    'commands/lists',
    'files/cell', 'files/sheet', 'files/table_file',
    'load/measure', 'load/orders_file', 'load/replay_plan',
    'output/output',
    'playground/playground_processes',
  ]
  name = fs.name(path)
  test(name, executable('cluster_@0@_test'.format(name), path + '_test.c', dependencies: [cluster_dep, client_dep, cmocka, math, zlib], include_directories: test_support),
    suite: 'cluster', protocol: 'tap', env: {'CMOCKA_MESSAGE_OUTPUT': 'TAP'}, timeout: 60)
endforeach

# The same program over a ledger in its own memory.
holdfast_stand_in = executable('holdfast_stand_in', cluster_main, 'stand_in_backup.c', 'stand_in_client.c', 'stand_in_cluster.c', 'stand_in_ledger.c',
  'stand_in_names.c', 'stand_in_reads.c', 'stand_in_watch.c',
  dependencies: [cluster_dep, client_dep.partial_dependency(includes: true), base_dep, threads])
python3 = find_program('/usr/bin/python3', 'python3')
foreach name : ['cluster_verbs', 'file_verbs', 'verbs']
  test(name, python3, args: [files(name + '_test.py'), holdfast_stand_in], suite: 'cluster', protocol: 'exitcode', timeout: 120)
endforeach
test('backup_verb', python3, args: [files('backup_test.py'), holdfast_stand_in], suite: 'cluster', protocol: 'exitcode', timeout: 60)
test('command_line', python3, args: [files('command_line_test.py'), holdfast, manual_page], suite: 'cluster', protocol: 'exitcode', timeout: 120)
