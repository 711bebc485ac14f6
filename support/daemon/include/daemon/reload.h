/*
 * reload.h - what every program that serves does and says when it reads its options again (SIGHUP).
 */
#ifndef DAEMON_RELOAD_H
#define DAEMON_RELOAD_H

#include "daemon/option_sources.h"

/* Nothing is changed: the log says why, and its file is opened anew all the same, for it may have
 * been renamed. NULL: stderr. */
void reload_refuse(const char *log_file, const struct error *why);
/* One line: what has changed, and what needs a restart; and a warning for each doubt. `running`
 * takes over what has changed (option_holds.h). */
void reload_tell(struct told *running, struct told *fresh, const struct option_doubts *doubts);

#endif
