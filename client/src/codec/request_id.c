/*
 * request_id.c - the kernel is asked for several ids at once: one at a time took a fifth of a busy
 * caller's time.
 *
 * A copy of the process must not use the same ones. So the child of a fork drops them, and they are
 * good for one millisecond only, which a snapshot of the machine outlasts.
 */
#include "request_id.h"

#include <assert.h>
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/random.h>

/* Up to 256 bytes getrandom can't fail or fall short. */
#define DRAWN_IDS 12

struct drawn {
    uint8_t ids[DRAWN_IDS][REQUEST_ID_LETTERS];
    size_t left;
    int64_t at_ms;
};

static _Thread_local struct drawn drawn;
static pthread_once_t once = PTHREAD_ONCE_INIT;
static bool hears_of_forks;

/* The thread that has forked is the child's only one. */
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
