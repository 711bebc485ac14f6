ledger_command_list = custom_target('command_list', output: 'command_list.h',
  command: [generate_tables, 'ledger', descriptors, '@OUTPUT@'], depend_files: method_table)
generated += ledger_command_list
