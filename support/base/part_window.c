/* part_window.c - the parts of a transfer that are in flight. See base/part_window.h. */
#include "base/part_window.h"

#include <assert.h>
#include <stdlib.h>

static uint64_t smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static bool is_before(struct part_position a, struct part_position b)
{
    return a.file != b.file ? a.file < b.file : a.offset < b.offset;
}

static struct window_part *part_at(struct part_window *window, size_t place)
{
    return &window->parts[(window->first + place) % LIMIT_CHECKPOINT_WINDOW];
}

void part_window_open(struct part_window *window, uint64_t *sizes, size_t file_count,
                      uint32_t announced, void (*free_reply)(void *reply))
{
    *window = (struct part_window){
        .file_count = file_count,
        .limit = announced == 0 ? 1 : (size_t)smaller(announced, LIMIT_CHECKPOINT_WINDOW),
        .free_reply = free_reply,
        .round_trip_ms = UINT64_MAX,
    };
    window->sizes = sizes;
}

void part_window_restart(struct part_window *window, struct part_position position)
{
    for (size_t i = 0; i < window->count; i++) {
        if (part_at(window, i)->reply != nullptr) {
            window->free_reply(part_at(window, i)->reply);
        }
    }
    window->count = 0;
    window->next = position;
    window->flight_bytes = 0;
    window->window_bytes = 0;
}

void part_window_close(struct part_window *window)
{
    part_window_restart(window, window->next);
    free(window->sizes);
    *window = (struct part_window){};
}

struct window_part *part_window_add(struct part_window *window, uint64_t now_ms)
{
    struct part_position *next = &window->next;
    while (next->file < window->file_count && next->offset >= window->sizes[next->file]) {
        *next = (struct part_position){.file = next->file + 1};
    }
    if (next->file == window->file_count || window->count == window->limit) {
        return nullptr;
    }
    bool is_probe = window->limit > 1 && window->furthest.offset == 0;
    uint64_t bytes = smaller(window->sizes[next->file] - next->offset,
                             is_probe ? PART_WINDOW_PROBE_BYTES : LIMIT_CHECKPOINT_PART_BYTES);
    if (window->flight_bytes > 0 && window->flight_bytes + bytes > window->window_bytes) {
        return nullptr;
    }
    window->flight_bytes += bytes;
    struct window_part *part = part_at(window, window->count++);
    *part = (struct window_part){
        .position = *next,
        .bytes = (uint32_t)bytes,
        .requested_ms = now_ms,
        .flight_bytes = window->flight_bytes,
        .is_repeated = is_before(*next, window->furthest),
    };
    next->offset += bytes;
    if (is_before(window->furthest, *next)) {
        window->furthest = *next;
    }
    return part;
}

struct window_part *part_window_find(struct part_window *window, struct part_position position)
{
    for (size_t i = 0; i < window->count; i++) {
        struct window_part *part = part_at(window, i);
        if (part->reply == nullptr && part->position.file == position.file &&
            part->position.offset == position.offset) {
            return part;
        }
    }
    return nullptr;
}

void part_window_answer(struct part_window *window, struct window_part *part, void *reply)
{
    assert(part->reply == nullptr && reply != nullptr && window->flight_bytes >= part->bytes);
    part->reply = reply;
    window->flight_bytes -= part->bytes;
}

void part_window_measure(struct part_window *window, const struct window_part *part,
                         uint64_t now_ms)
{
    if (part->is_repeated) {
        return;
    }
    uint64_t took_ms = now_ms > part->requested_ms ? now_ms - part->requested_ms : 1;
    window->round_trip_ms = smaller(window->round_trip_ms, took_ms);
    /* The link has delivered flight_bytes in took_ms. A short burst proves little about its rate,
     * so the window about doubles at most. */
    uint64_t bytes = part->flight_bytes * (window->round_trip_ms + PART_WINDOW_QUEUE_MS) / took_ms;
    uint64_t whole_parts = smaller(bytes, 2 * part->flight_bytes) / LIMIT_CHECKPOINT_PART_BYTES;
    window->window_bytes = (1 + whole_parts) * LIMIT_CHECKPOINT_PART_BYTES;
}

bool part_window_take(struct part_window *window, struct window_part *part)
{
    if (window->count == 0 || part_at(window, 0)->reply == nullptr) {
        return false;
    }
    *part = *part_at(window, 0);
    window->first = (window->first + 1) % LIMIT_CHECKPOINT_WINDOW;
    window->count--;
    return true;
}
