# What systemd needs to run a node, a gateway, an archiver and periodic counts. It looks below /usr/local/lib, too.
bindir = get_option('prefix') / get_option('bindir')
foreach name : ['holdfastd', 'holdfast-gateway', 'holdfast-archive', 'holdfast-counts']
  configure_file(input: name + '.service.in', output: name + '.service', configuration: {'bindir': bindir},
    install_dir: get_option('prefix') / 'lib/systemd/system')
endforeach
install_data('holdfast-counts.timer', install_dir: get_option('prefix') / 'lib/systemd/system')
install_data('archive.env', 'counts.env', install_dir: get_option('datadir') / 'doc/holdfastd/examples')
install_data('holdfastd.conf', 'holdfast-gateway.conf', install_dir: get_option('prefix') / 'lib/sysusers.d')
