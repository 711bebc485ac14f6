/*
 * service_manager.h - tells whoever started this process as a service how it stands: the protocol
 * of sd_notify(3), which systemd speaks, and container managers, too.
 */
#ifndef DAEMON_SERVICE_MANAGER_H
#define DAEMON_SERVICE_MANAGER_H

#define SERVICE_READY    "READY=1"
#define SERVICE_STOPPING "STOPPING=1"

/* Does nothing where nobody has asked to be told. */
void service_manager_tell(const char *state);

#endif
