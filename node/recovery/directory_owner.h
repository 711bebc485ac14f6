/* directory_owner.h - detects that a data directory is opened by another user than its node. */
#ifndef NODE_DIRECTORY_OWNER_H
#define NODE_DIRECTORY_OWNER_H

/* Logs a warning if this process can write another user's data directory, as root can. Opening the
 * directory creates database files, which its owner may then be unable to read. */
void directory_owner_warn(const char *data);

#endif
