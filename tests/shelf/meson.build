# A physical warehouse that has none of the ledger's rules: see shop.h.
shelf_model = executable('shelf-model', 'actions.c', 'main.c', 'reports.c', 'shop.c', dependencies: model_run_dep)

foreach name, arguments : {
    'shelf': ['--actions', sanitized ? '20000' : '100000'],
    # The model can fail: version 3 cannot handle late reports. Lateness is the cause, because it handles punctual ones.
    'shelf_fails_at_version_3': ['--version-3', '--actions', '2000', '--expect-mismatch'],
    'shelf_punctual_at_version_3': ['--version-3', '--actions', '20000', '--punctual'],
  }
  test(name, shelf_model, args: arguments, suite: 'model', protocol: 'exitcode', timeout: 240)
endforeach
