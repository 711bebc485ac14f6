/*
 * request_id.c - generates request ids. Each thread caches the random bytes for several ids,
 * because one getrandom call per id would take a fifth of a busy caller's time.
 *
 * A copy of the process must not reuse the cached bytes. The child of a fork therefore discards
 * them. They also expire after one millisecond, which is less time than a snapshot of the machine
 * takes.
 */
#include "request_id.h"

#include <assert.h>
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/random.h>

/* The number of ids per getrandom call. Requests of up to 256 bytes never fail or return short. */
#define DRAWN_IDS 12

struct drawn {
    uint8_t ids[DRAWN_IDS][REQUEST_ID_LETTERS];
    size_t left;
    int64_t at_ms;
};

static _Thread_local struct drawn drawn;
static pthread_once_t once = PTHREAD_ONCE_INIT;
static bool hears_of_forks;

/* Discards the cache in the child of a fork. The forking thread is the child's only thread, so
 * there is no other cache. */
static void drop_drawn(void)
{
    drawn.left = 0;
}

static void listen_for_forks(void)
{
    hears_of_forks = pthread_atfork(NULL, NULL, drop_drawn) == 0;
}

static void draw(int64_t now_ms)
{
    pthread_once(&once, listen_for_forks);
    drawn.left = hears_of_forks ? DRAWN_IDS : 1;
    drawn.at_ms = now_ms;
    size_t bytes = drawn.left * REQUEST_ID_LETTERS;
    ssize_t filled = getrandom(drawn.ids, bytes, 0);
    assert(filled == (ssize_t)bytes);
}

void request_id_make(char id[REQUEST_ID_LETTERS + 1], int64_t now_ms)
{
    static const char letters[] = "0123456789abcdefghjkmnpqrstvwxyz";
    if (drawn.left == 0 || drawn.at_ms != now_ms) {
        draw(now_ms);
    }
    const uint8_t *random = drawn.ids[--drawn.left];
    for (size_t i = 0; i < REQUEST_ID_LETTERS; i++) {
        id[i] = letters[random[i] & 31];
    }
    id[REQUEST_ID_LETTERS] = '\0';
}
