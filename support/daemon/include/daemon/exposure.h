/* exposure.h - warns the operator when a server is reachable from other machines. */
#ifndef DAEMON_EXPOSURE_H
#define DAEMON_EXPOSURE_H

/* Logs `message` as a warning unless `address` is a loopback address. Does nothing if `message` is
 * NULL. */
void exposure_warn(const char *address, const char *message);

#endif
