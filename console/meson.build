# What each node serves at /: see docs/guides/console.md. node/ carries the files in itself.
console_files = custom_target('console_files', output: 'console_files.c', command: embed,
  input: [
    'address.js', 'calls.js', 'columns.js', 'csv.js', 'dom.js', 'feed.js', 'feed_worker.js', 'filter.js', 'graph.js',
    'health.js', 'history.js', 'icon.svg', 'index.html', 'items.js', 'keys.js', 'leadership.js', 'list.js', 'live.js',
    'login.html', 'login.js', 'main.js', 'menu.js', 'notices.js', 'page.js', 'paging.js', 'parts.css', 'past.js',
    'refresher.js', 'selection.js', 'session.js', 'style.css', 'table.js', 'warehouse_names.js', 'warnings.js',
    'words.js',
    'forms/fields.js', 'forms/force.js', 'forms/forms.css', 'forms/lines.js', 'forms/sheet.js', 'forms/task_dialog.js',
    'forms/warehouse_field.js',
    'pages/approvals.js', 'pages/changes.js', 'pages/counts.js', 'pages/imports.js', 'pages/nodes.js', 'pages/order.js',
    'pages/orders.js', 'pages/overview.js', 'pages/report.js', 'pages/search.js', 'pages/settings.js', 'pages/stock.js',
    'pages/stocks.js', 'pages/transfers.js', 'pages/warehouses.js',
    'reports/actions.js', 'reports/charts.js', 'reports/kinds.js', 'reports/period.js', 'reports/reader.js',
    'reports/reports.css',
    'tasks/approvals.js', 'tasks/catalog.js', 'tasks/counts.js', 'tasks/imports.js', 'tasks/levels.js', 'tasks/orders.js',
    'tasks/policies.js', 'tasks/sheet_rows.js', 'tasks/stock.js', 'tasks/transfers.js', 'tasks/undo.js',
  ])
