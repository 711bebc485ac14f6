/* later_changes.c - see later_changes.h. */
#include "later_changes.h"

#include <stdlib.h>
#include <sys/param.h>

static int64_t *units_at(const struct later_changes *changes, uint32_t number)
{
    return (int64_t *)(void *)changes->units.data + number;
}

static bool is_later_movement(const hf_v1_history_row *row, int64_t as_of_ms)
{
    return row->op != HF_OP_SET && row->op != HF_OP_COUNT && row->op != HF_OP_CORRECTION &&
           row->op != HF_OP_BLOCKED_SALE && row->time_ms >= as_of_ms &&
           (row->occurred_at_ms != 0 ? row->occurred_at_ms : row->time_ms) > as_of_ms;
}

static void add_row(struct later_changes *changes, const hf_v1_history_row *row)
{
    changes->total += row->on_hand_change;
    changes->damaged += row->damaged_change;
    changes->inspection += row->inspection_change;
    changes->blocked += row->blocked_change;
    changes->confirmed += row->confirmed_after - row->confirmed_before;
    changes->unassigned += row->on_hand_change;
    for (size_t i = 0; i < row->lots_count; i++) {
        uint32_t previous_count = changes->lots.count;
        uint32_t number = id_table_add(&changes->lots, bytes_of_string(row->lots[i]->lot));
        if (number == previous_count) {
            buffer_append(&changes->units, &(int64_t){0}, sizeof(int64_t));
        }
        *units_at(changes, number) += row->lots[i]->quantity;
        changes->unassigned -= row->lots[i]->quantity;
    }
}

static void visit_row(void *by_level, uint32_t level, const hf_v1_history_row *row)
{
    struct later_changes *changes = ((struct later_changes **)by_level)[level];
    if (row->log_index <= changes->read_index && is_later_movement(row, changes->as_of_ms)) {
        add_row(changes, row);
    }
}

static bool read_group(struct later_changes *all, size_t count, struct cli *cli, int64_t now_ms,
                       unsigned group)
{
    struct level_read read = {.cli = cli};
    struct later_changes **by_level = (struct later_changes **)memory_alloc(count * sizeof(void *));
    int64_t since_ms = INT64_MAX;
    for (size_t i = 0; i < count; i++) {
        const hf_v1_stock *stock = all[i].stock;
        if (stock != nullptr && history_age_group(now_ms, all[i].as_of_ms) == group) {
            by_level[stock_keys_add(&read.levels, bytes_of_string(stock->sku), stock->warehouse)] =
                &all[i];
            since_ms = MIN(since_ms, all[i].as_of_ms);
        }
    }
    bool is_read = level_read_accept(
        &read, level_read_history(&read, since_ms, 0, visit_row, (void *)by_level));
    free((void *)by_level);
    level_read_free(&read);
    return is_read;
}

bool later_changes_read(struct later_changes *all, size_t count, struct cli *cli)
{
    int64_t now_ms = clock_wall_ms();
    bool is_read = true;
    for (unsigned group = 0; is_read && group < HISTORY_AGE_GROUPS; group++) {
        is_read = read_group(all, count, cli, now_ms, group);
    }
    return is_read;
}

int64_t later_changes_of_lot(const struct later_changes *changes, const char *lot)
{
    uint32_t number;
    if (lot[0] == '\0') {
        return changes->unassigned;
    }
    return id_table_find(&changes->lots, bytes_of_string(lot), &number) ? *units_at(changes, number)
                                                                        : 0;
}

void later_changes_free(struct later_changes *all, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        id_table_free(&all[i].lots);
        buffer_free(&all[i].units);
    }
    free(all);
}
