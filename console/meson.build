# What each node serves at /: see docs/guides/console.md. node/ carries the files in itself.
console_files = custom_target('console_files', output: 'console_files.c', command: embed,
  input: ['index.html', 'icon.svg', 'style.css', 'parts.css',
    'address.js', 'calls.js', 'change_dialog.js', 'commands.js', 'csv.js', 'dom.js', 'feed.js', 'feed_worker.js', 'fields.js', 'filter.js', 'graph.js', 'health.js', 'history.js', 'keys.js', 'leadership.js',
    'list.js', 'live.js', 'login.html', 'login.js', 'main.js', 'notices.js', 'page.js', 'past.js', 'refresher.js', 'session.js', 'table.js', 'warehouse_names.js', 'words.js',
    'pages/approvals.js', 'pages/changes.js', 'pages/counts.js', 'pages/nodes.js', 'pages/order.js', 'pages/orders.js', 'pages/settings.js', 'pages/stock.js', 'pages/stocks.js', 'pages/transfers.js', 'pages/warehouses.js'])
