/*
 * private.h - functions of libholdfast for the project's own programs. The installed
 * libraries do not export them.
 */
#ifndef CLIENT_PRIVATE_H
#define CLIENT_PRIVATE_H

#include "holdfast/holdfast.h"

/* Makes the client send reservations apart from the other commands of a batch, so that an
 * overloaded leader does not skip payments with them. Call this before the client's first call. It
 * also applies to delegated clients. */
void client_separate_reservations(hf_client *client);

/* Lets a command wait for a responsive leader until its deadline, instead of retrying it after the
 * attempt timeout (long_attempts.h). The same conditions apply. */
void client_allow_long_attempts(hf_client *client);

#endif
