# What every folder stands on: views of bytes, integer codecs, hashes, errors, and all limits. Knows nobody.
base_sources = files('address.c', 'amount.c', 'bytes.c', 'error.c', 'first_bytes.c', 'hash.c', 'json_text.c', 'listening.c', 'machine_memory.c', 'metrics_text.c', 'shown_path.c', 'srv.c', 'text_reader.c')
base_lib = static_library('base', base_sources,
  include_directories: 'include', dependencies: [xxhash, isal])
# The command of a custom_target that makes a list of files which a program carries in itself.
embed = [find_program('embed'), '@OUTPUT@', '@SOURCE_ROOT@', '@INPUT@']
base_dep = declare_dependency(link_with: base_lib, include_directories: 'include', dependencies: [isal])
