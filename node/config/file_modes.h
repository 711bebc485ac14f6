/* file_modes.h - keeps other local users out of a node's files. RocksDB creates its files and
 * directories with whatever permissions the umask allows. */
#ifndef NODE_FILE_MODES_H
#define NODE_FILE_MODES_H

/* Adds 027 to the process's umask. Call it before any thread starts. */
void file_modes_restrict_new(void);
/* Removes the permissions of others from the databases in the data directory, which an earlier
 * release may have created. A failure is only logged, because the node works without this. */
void file_modes_restrict_existing(const char *data);

#endif
