/*
 * part_window.h - decides which parts of a snapshot or backup to request, and how many at once.
 *
 * The files are requested in order, in parts of LIMIT_CHECKPOINT_PART_BYTES. Replies may arrive in
 * any order, and are taken in the order of the requests.
 *
 * The window is one part, plus the bytes that the link delivers in a round trip and
 * PART_WINDOW_QUEUE_MS. A distant link therefore stays busy, but other traffic on it waits for at
 * most about one part and that time. A link that needs longer than PART_WINDOW_QUEUE_MS for a part
 * carries one part at a time. The first part is tiny, so that it measures the round trip alone.
 *
 * The module does no I/O or locking. The caller sends the requests and passes in the time.
 */
#ifndef BASE_PART_WINDOW_H
#define BASE_PART_WINDOW_H

#include <stddef.h>
#include <stdint.h>

#include "base/limits.h"

constexpr uint64_t PART_WINDOW_QUEUE_MS = 40;
constexpr uint32_t PART_WINDOW_PROBE_BYTES = 1024;

struct part_position {
    uint32_t file; /* counted from 0 */
    uint64_t offset;
};

/* A requested part. Its address is stable until it is taken, or the window is restarted. */
struct window_part {
    struct part_position position;
    uint32_t bytes;
    void *reply; /* nullptr until the part is answered */
    uint64_t requested_ms;
    uint64_t flight_bytes; /* the unanswered bytes at that time, including its own */
    bool is_repeated;      /* the reply may be to an earlier request, so its time means nothing */
};

/* A zeroed window is closed. */
struct part_window {
    uint64_t *sizes;
    size_t file_count;
    size_t limit;
    void (*free_reply)(void *reply);

    struct window_part parts[LIMIT_CHECKPOINT_WINDOW]; /* a ring */
    size_t first;
    size_t count;
    struct part_position next;     /* of the next request */
    struct part_position furthest; /* the end of everything that was ever requested */

    uint64_t flight_bytes;
    uint64_t window_bytes;  /* 0 until a reply has been measured */
    uint64_t round_trip_ms; /* the shortest time that a reply took */
};

/* `sizes` has the size of each file, or 0 to skip it; the window takes ownership of the array.
 * `announced` is the number of requests that the sender accepts at once. 0 means one. */
void part_window_open(struct part_window *window, uint64_t *sizes, size_t file_count,
                      uint32_t announced, void (*free_reply)(void *reply));
void part_window_close(struct part_window *window);

/* Returns a part that the caller must request now, or nullptr if the window is full or everything
 * has been requested. */
struct window_part *part_window_add(struct part_window *window, uint64_t now_ms);
/* Returns the unanswered part at this position, or nullptr. */
struct window_part *part_window_find(struct part_window *window, struct part_position position);
/* Stores the reply to an unanswered part, and takes ownership of it. */
void part_window_answer(struct part_window *window, struct window_part *part, void *reply);
/* Resizes the window by the time that the part took. Call it only for a reply that has the data. */
void part_window_measure(struct part_window *window, const struct window_part *part,
                         uint64_t now_ms);
/* Removes the oldest part if it is answered. The caller then owns its reply. */
[[nodiscard]] bool part_window_take(struct part_window *window, struct window_part *part);
/* Forgets all parts, and continues at `position` with one part at a time. Call it after a loss, or
 * after a reply of another size than requested. */
void part_window_restart(struct part_window *window, struct part_position position);

#endif
