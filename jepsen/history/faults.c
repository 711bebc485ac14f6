/* faults.c - builds fault windows from the nemesis events (see faults.h). */
#include "faults.h"

static bool begins_with(struct bytes text, const char *prefix)
{
    size_t len = strlen(prefix);
    return text.len > len && memcmp(text.data, prefix, len) == 0;
}

static struct bytes strip_prefix(struct bytes text, const char *prefix)
{
    return bytes_of(text.data + strlen(prefix), text.len - strlen(prefix));
}

/* Returns the last window with this name, or NULL if there is none. */
static struct fault_window *last_window_named(struct fault_window *windows, uint32_t count,
                                              struct bytes name)
{
    for (uint32_t i = count; i > 0; i--) {
        if (bytes_equal(windows[i - 1].name, name)) {
            return &windows[i - 1];
        }
    }
    return NULL;
}

struct fault_window *fault_windows(const struct history *history, uint32_t *count)
{
    struct fault_window *windows = memory_zalloc((history->faults.count + 1u) * sizeof *windows);
    *count = 0;
    for (uint32_t i = 0; i < history->faults.count; i++) {
        const struct fault_event *event = &history->faults.items[i];
        struct bytes keyword = id_table_bytes(&history->texts, event->fault);
        struct bytes value = event->value != NAME_NONE
                                 ? id_table_bytes(&history->texts, event->value)
                                 : bytes_of(NULL, 0);
        bool start = begins_with(keyword, "start-");
        bool finish = begins_with(keyword, "finish-"); /* cleanup that follows the stop */
        bool stop = begins_with(keyword, "stop-") || finish;
        struct bytes name = keyword;
        if (start) {
            name = strip_prefix(keyword, "start-");
        } else if (finish) {
            name = strip_prefix(keyword, "finish-");
        } else if (stop) {
            name = strip_prefix(keyword, "stop-");
        }
        struct fault_window *previous = last_window_named(windows, *count, name);
        /* Each stop or finish event moves the end of the window, so the last one counts. */
        if (stop) {
            if (previous != NULL) {
                previous->until_ns = event->time_ns;
                previous->ended = true;
            }
            continue;
        }
        if (previous != NULL && !previous->ended) {
            /* The nemesis records every action twice, before and after it acts. This is the
             * second event, so it opens no new window. For a one-off action, it closes the
             * window. For a fault, the window stays open until the stop event. */
            if (!start) {
                previous->ended = true;
                previous->until_ns = event->time_ns;
            }
            continue;
        }
        windows[(*count)++] = (struct fault_window){
            .name = name,
            .value = value,
            .from_ns = event->time_ns,
            .until_ns = start ? history->end_ns : event->time_ns,
            .moment = !start,
            .ended = false,
        };
    }
    return windows;
}

struct bytes fault_kind(const struct fault_window *window)
{
    bool whole = window->name.len == 0 || window->moment;
    const uint8_t *end = whole ? NULL : memchr(window->name.data, '-', window->name.len);
    return end == NULL ? window->name
                       : bytes_of(window->name.data, (size_t)(end - window->name.data));
}
