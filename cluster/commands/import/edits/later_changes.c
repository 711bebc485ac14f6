/* later_changes.c - see later_changes.h. */
#include "later_changes.h"

#include "base/limits.h"

static int64_t *units_at(const struct later_changes *changes, uint32_t number)
{
    return (int64_t *)(void *)changes->units.data + number;
}

static bool is_later_movement(const hf_v1_history_row *row, int64_t as_of_ms)
{
    return row->op != HF_OP_SET && row->op != HF_OP_COUNT && row->op != HF_OP_CORRECTION &&
           row->op != HF_OP_BLOCKED_SALE &&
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

bool later_changes_read(struct later_changes *changes, struct cli *cli, const hf_v1_stock *stock,
                        int64_t as_of_ms, uint64_t read_index)
{
    hf_v1_list_history_request list = {.size = sizeof list,
                                       .sku = stock->sku,
                                       .warehouse = stock->warehouse,
                                       .page_size = LIMIT_PAGE_ROWS,
                                       .since_ms = as_of_ms};
    hf_v1_list_history_response *page = NULL;
    do {
        hf_v1_list_history_response *previous = page; /* owns the page token */
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_history(cli->client, &list, NULL, &page));
        hf_free(previous);
        if (verdict == HF_DENIED && changes->is_optional) {
            changes->is_unknown = true;
            break;
        }
        if (verdict != HF_OK) {
            cli_fail_call(cli, verdict, page->message, NULL);
            hf_free(page);
            return false;
        }
        for (size_t i = 0; i < page->count; i++) {
            const hf_v1_history_row *row = page->items[i];
            if (row->log_index <= read_index && is_later_movement(row, as_of_ms)) {
                add_row(changes, row);
            }
        }
        list.page_token = page->next_page_token;
    } while (list.page_token[0] != '\0');
    hf_free(page);
    return true;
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

void later_changes_free(struct later_changes *changes)
{
    id_table_free(&changes->lots);
    buffer_free(&changes->units);
}
