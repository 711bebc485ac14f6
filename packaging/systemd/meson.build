# What systemd needs to run a node, a gateway and an archiver as services. It looks below /usr/local/lib, too.
bindir = get_option('prefix') / get_option('bindir')
foreach name : ['holdfastd', 'holdfast-gateway', 'holdfast-archive']
  configure_file(input: name + '.service.in', output: name + '.service', configuration: {'bindir': bindir},
    install_dir: get_option('prefix') / 'lib/systemd/system')
endforeach
install_data('holdfastd.conf', 'holdfast-gateway.conf', install_dir: get_option('prefix') / 'lib/sysusers.d')
