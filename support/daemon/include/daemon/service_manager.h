/*
 * service_manager.h - reports the process's state to its service manager. It uses the sd_notify(3)
 * protocol, which systemd and some container managers support.
 */
#ifndef DAEMON_SERVICE_MANAGER_H
#define DAEMON_SERVICE_MANAGER_H

#define SERVICE_READY    "READY=1"
#define SERVICE_STOPPING "STOPPING=1"

/* Sends a state such as SERVICE_READY. Does nothing if NOTIFY_SOCKET is not set. */
void service_manager_notify(const char *state);

#endif
