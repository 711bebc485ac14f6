/*
 * request_id.c - generates request ids. Each thread caches the random bytes for several ids,
 * because one getrandom call per id would take a fifth of a busy caller's time.
 *
 * A copy of the process must not reuse the cached bytes, or both copies would generate the same
 * ids. A process can be copied in two ways:
 * - By fork. The child discards the cache.
 * - By cloning its virtual machine. The cache is valid only during the millisecond in which it was
 *   filled. Cloning takes longer than that, so the clone finds the cache expired.
 */
#include "request_id.h"

#include <assert.h>
#include <pthread.h>
#include <stddef.h>
#include <sys/random.h>

/* The number of ids per getrandom call. For up to 256 bytes, getrandom never fails or returns fewer
 * bytes than requested. */
#define CACHED_IDS 12

struct id_cache {
    uint8_t ids[CACHED_IDS][REQUEST_ID_LENGTH];
    size_t left;
    int64_t at_ms;
};

static thread_local struct id_cache id_cache;
static pthread_once_t once = PTHREAD_ONCE_INIT;
static bool has_fork_handler;

/* Discards the cache in the child of a fork. The forking thread is the child's only thread, so
 * there is no other cache. */
static void clear_id_cache(void)
{
    id_cache.left = 0;
}

static void install_fork_handler(void)
{
    has_fork_handler = pthread_atfork(NULL, NULL, clear_id_cache) == 0;
}

static void refill_id_cache(int64_t now_ms)
{
    pthread_once(&once, install_fork_handler);
    /* Without the fork handler, a child would inherit any unused ids. In that case, fetch only the
     * one id that is needed now. */
    id_cache.left = has_fork_handler ? CACHED_IDS : 1;
    id_cache.at_ms = now_ms;
    size_t bytes = id_cache.left * REQUEST_ID_LENGTH;
    ssize_t filled = getrandom(id_cache.ids, bytes, 0);
    assert(filled == (ssize_t)bytes);
}

void request_id_make(char id[REQUEST_ID_LENGTH + 1], int64_t now_ms)
{
    static const char alphabet[] = "0123456789abcdefghjkmnpqrstvwxyz";
    if (id_cache.left == 0 || id_cache.at_ms != now_ms) {
        refill_id_cache(now_ms);
    }
    const uint8_t *random = id_cache.ids[--id_cache.left];
    for (size_t i = 0; i < REQUEST_ID_LENGTH; i++) {
        /* The low 5 bits of each byte select one of the 32 characters. */
        id[i] = alphabet[random[i] & 31];
    }
    id[REQUEST_ID_LENGTH] = '\0';
}
