/*
 * subject.h - whom a certificate names, in the form that tls_session_subject gives.
 */
#ifndef TLS_SUBJECT_H
#define TLS_SUBJECT_H

#include <stdbool.h>

#include "base/limits.h"

/* The common name of a subject as "CN=orders,O=Shop" (RFC 4514). False: it has none, or a longer
 * one. */
bool subject_common_name(const char *subject, char name[LIMIT_ID_BYTES + 1]);

#endif
