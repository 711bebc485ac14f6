# The rules: a deterministic state machine over a store interface. No I/O, clock, thread or randomness.
ledger_sources = files(
  'adjustment_record.c', 'adjustments.c', 'arrivals.c', 'audit.c', 'audit_adjustments.c', 'audit_counts.c', 'audit_orders.c', 'audit_stocks.c', 'audit_users.c', 'backorder.c', 'batch.c', 'cancel.c', 'change_search.c', 'changes.c', 'command.c', 'command_table.c', 'count.c', 'count_list.c', 'count_post.c', 'count_record.c', 'count_submit.c', 'cover.c', 'deduct.c', 'deduct_now.c', 'due.c', 'entry_codec.c', 'extend.c', 'foresight.c', 'history.c', 'history_sums.c', 'key.c', 'ledger.c',
  'lines.c', 'lookups.c', 'old_changes.c', 'order.c', 'order_list.c', 'past_stocks.c', 'placement.c', 'policy.c', 'record.c', 'refusal.c', 'register_node.c', 'release.c', 'repetition.c', 'replaced.c', 'reserve.c',
  'results.c', 'return_order.c', 'set_lines.c', 'settings.c', 'shipment.c', 'stock.c', 'stock_commands.c', 'stock_sums.c', 'stock_walk.c', 'store_access.c', 'time_place.c', 'transfer.c', 'transfer_record.c', 'trim_history.c', 'verdict.c',
  'user_list.c', 'user_record.c', 'users.c', 'version.c', 'warehouse.c')
ledger_lib = static_library('ledger', ledger_sources,
  include_directories: 'include', dependencies: base_dep)
ledger_dep = declare_dependency(link_with: ledger_lib, include_directories: 'include', dependencies: base_dep)
