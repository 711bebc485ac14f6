/*
 * tls_files.h - what a program says of TLS, checked and read.
 */
#ifndef CLIENT_TLS_FILES_H
#define CLIENT_TLS_FILES_H

#include <holdfast/holdfast.h>

#include "tls/context.h"

/* NULL and a reason: a field is wrong, or a file. */
struct tls_context *tls_files_open(const hf_tls *tls, struct error *error);

#endif
