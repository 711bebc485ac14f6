/* event_lines.c - see event_lines.h. */
#include "event_lines.h"

#include <stdlib.h>

/* Reads the lines in the way with this number: 0 uses only the keys of the event's row, and each
 * further number borrows those of one row. Returns no lines if that row has nothing to lend. */
static struct listed_lines read_lines(struct event *event, size_t way)
{
    if (way == 0) {
        return event_list_lines(event, NULL);
    }
    const struct event_row *row = &event->rows->items[way - 1];
    bool has_keys = row->fields[EVENT_LINES] != NULL || row->fields[EVENT_SKU] != NULL ||
                    row->fields[EVENT_QUANTITY] != NULL;
    return has_keys && event_action_creates_order(row->action) ? event_list_lines(event, row)
                                                               : (struct listed_lines){0};
}

bool event_lines_exist(struct event *event)
{
    bool exist = false;
    for (size_t way = 0; !exist && way <= event->rows->count; way++) {
        struct listed_lines lines = read_lines(event, way);
        exist = lines.count > 0;
        free(lines.items);
    }
    return exist;
}

/* The sum stops growing before it overflows. */
static int64_t count_omitted(struct listed_lines lines, const hf_order *order)
{
    struct line_differences omitted = listed_lines_omitted(lines, order, units_ordered);
    int64_t sum = 0;
    for (size_t i = 0; i < omitted.count && sum < INT64_MAX / 4; i++) {
        sum += omitted.lines[i].available - omitted.lines[i].requested;
    }
    free(omitted.lines);
    return sum;
}

struct listed_lines event_lines_for(struct event *event, const hf_order *order)
{
    struct listed_lines best = {0};
    int64_t fewest = INT64_MAX;
    for (size_t way = 0; fewest > 0 && way <= event->rows->count; way++) {
        struct listed_lines lines = read_lines(event, way);
        listed_lines_merge(&lines);
        const int64_t omitted = way == 0 || lines.count > 0 ? count_omitted(lines, order) : fewest;
        if (omitted < fewest) {
            free(best.items);
            best = lines;
            fewest = omitted;
        } else {
            free(lines.items);
        }
    }
    return best;
}
