# A build of holdfastd with planted bugs, one of which is selected at startup (base/planted.h).
holdfastd_planted = executable('holdfastd-planted', 'choose.c', node_main, planted_sources,
  c_args: '-DHOLDFAST_PLANT_BUGS', link_whole: planted_lib, dependencies: node_dep)
