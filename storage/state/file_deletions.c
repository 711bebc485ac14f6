/* file_deletions.c - see file_deletions.h. */
#include "file_deletions.h"

#include <pthread.h>

/* Held for reading while an iterator of any database is being destroyed. */
static pthread_rwlock_t destroying = PTHREAD_RWLOCK_INITIALIZER;

void file_deletions_destroy_iterator(rocksdb_iterator_t *iterator)
{
    pthread_rwlock_rdlock(&destroying);
    rocksdb_iter_destroy(iterator);
    pthread_rwlock_unlock(&destroying);
}

char *file_deletions_suspend(rocksdb_t *db)
{
    char *message = NULL;
    rocksdb_disable_file_deletions(db, &message);
    pthread_rwlock_wrlock(&destroying);
    pthread_rwlock_unlock(&destroying);
    return message;
}

char *file_deletions_resume(rocksdb_t *db)
{
    char *message = NULL;
#ifdef HAVE_FORCED_FILE_DELETIONS
    rocksdb_enable_file_deletions(db, 0, &message);
#else
    rocksdb_enable_file_deletions(db, &message);
#endif
    return message;
}
