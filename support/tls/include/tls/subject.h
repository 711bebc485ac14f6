/* subject.h - parses a certificate's subject, in the form that tls_session_subject returns. */
#ifndef TLS_SUBJECT_H
#define TLS_SUBJECT_H

#include "base/limits.h"

/* Extracts the common name from a subject such as "CN=orders,O=Shop" (RFC 4514). Returns false if
 * there is none, or if it is longer than LIMIT_ID_BYTES or contains a NUL. */
bool subject_common_name(const char *subject, char name[LIMIT_ID_BYTES + 1]);

#endif
