/*
 * exposure.h - what an operator should know of a server that other machines reach.
 */
#ifndef DAEMON_EXPOSURE_H
#define DAEMON_EXPOSURE_H

/* Warns in these words if it listens to more than this machine; NULL: there is nothing to say. */
void exposure_warn(const char *address, const char *words);

#endif
