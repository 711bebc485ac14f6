# Mirrors ledger/. Private headers are included by path: the tests look at keys and records too.
ledger_private = include_directories('../../../ledger')
ledger_test_env = environment({'CMOCKA_MESSAGE_OUTPUT': 'TAP'})

foreach name : ['entry', 'command', 'record']
  test('ledger-' + name,
    executable('test_ledger_' + name, 'test_@0@.c'.format(name),
      include_directories: [test_support, ledger_private],
      dependencies: [ledger_dep, cmocka]),
    suite: 'ledger', protocol: 'tap', env: ledger_test_env, timeout: 60)
endforeach

ledger_fixture = static_library('ledger_fixture',
  'fixture.c', 'random_commands.c', 'script_answer.c', 'script_command.c', 'script_words.c',
  include_directories: [test_support, ledger_private], dependencies: [in_memory_dep, ledger_dep, cmocka])
foreach name : ['adjustments', 'alarms', 'audit', 'backorder', 'batch', 'changes', 'count', 'due', 'first_version', 'foresight', 'history', 'machine', 'order_edits', 'orders', 'policy', 'query', 'refusal', 'requests', 'return_order', 'settings', 'shipment',
  'stock_commands', 'stock_sums', 'transfer', 'trim_history', 'users', 'version', 'warehouse']
  test('ledger-' + name,
    executable('test_ledger_' + name, 'test_@0@.c'.format(name),
      link_with: ledger_fixture, include_directories: [test_support, ledger_private],
      dependencies: [in_memory_dep, ledger_dep, cmocka]),
    suite: 'ledger', protocol: 'tap', env: ledger_test_env, timeout: 60)
endforeach

# The page and the ledger say the same.
test('ledger-verdicts',
  executable('test_ledger_verdicts', 'test_verdicts.c',
    link_with: ledger_fixture, include_directories: [test_support, ledger_private],
    dependencies: [in_memory_dep, ledger_dep, cmocka]),
  args: files('../../../docs/verdicts.md'), suite: 'ledger', protocol: 'tap', env: ledger_test_env, timeout: 60)
