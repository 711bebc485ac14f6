# libcurl is loaded only when it is used (libcurl/library.h), so the build needs just its headers.
libcurl_libraries = [base_dep, threads, dependency('dl'),
  dependency('libcurl', version: '>=7.88').partial_dependency(compile_args: true, includes: true)]
libcurl_lib = static_library('libcurl_loader', 'library.c', include_directories: 'include', dependencies: libcurl_libraries)
libcurl_dep = declare_dependency(link_with: libcurl_lib, include_directories: 'include', dependencies: libcurl_libraries)
