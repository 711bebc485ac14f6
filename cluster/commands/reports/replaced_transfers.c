/* replaced_transfers.c - see replaced_transfers.h. */
#include "replaced_transfers.h"

#include <stdckdint.h>

#include "base/limits.h"
#include "cli/pages.h"
#include "files/stock_keys.h"

/* One use of a transfer id. */
struct replaced {
    uint64_t shipped_index; /* the log entry of its shipment; 0 until that is found */
    int64_t unaccounted;    /* its rows' sum, which is 0 once all of them are read */
    bool is_wanted;         /* it had units in transit, and its shipment precedes the first scan */
    uint32_t receiver_count;
    uint32_t destination;
};

struct inquiry {
    struct transit_history *history;
    const struct replaced_search *search;
    struct buffer transfers; /* of struct replaced */
    struct id_table ids;
    struct buffer first; /* for each id, the numbers of its first and its last transfer */
    struct buffer last;
    /* Each key pairs a SKU with 1 + a transfer's number, in place of a warehouse
     * (files/stock_keys.h). */
    struct id_table lines;
    struct buffer units;     /* for each line: those that left transit after at_ms, less new ones */
    struct id_table sources; /* of struct transfer_end */
    struct id_table receivers;
    uint32_t wanted_count;
    uint64_t shipped_index; /* of the shipment that the backward scan found last */
};

struct transfer_end {
    uint32_t number;
    uint32_t warehouse;
};

static struct replaced *transfer_at(const struct inquiry *inquiry, uint32_t number)
{
    return (struct replaced *)(void *)inquiry->transfers.data + number;
}

static struct replaced *transfer_of_line(const struct inquiry *inquiry, uint32_t line)
{
    return transfer_at(inquiry, stock_keys_at(&inquiry->lines, line).warehouse - 1);
}

static uint32_t *number_at(const struct buffer *numbers, uint32_t id)
{
    return (uint32_t *)(void *)numbers->data + id;
}

static int64_t *units_at(const struct inquiry *inquiry, uint32_t line)
{
    return (int64_t *)(void *)inquiry->units.data + line;
}

static bool is_of_shipped_transfer(const hf_v1_history_row *row)
{
    return transit_row_is_of_transfer(row) && row->other_warehouse == 0 && !row->from_outside;
}

/* Adds the units that the row takes out of transit. The sum saturates. */
static void add_units(int64_t *sum, const hf_v1_history_row *row)
{
    int64_t units = row->op == HF_OP_LOST ? row->requested : row->on_hand_change;
    if (ckd_add(sum, *sum, units)) {
        *sum = units > 0 ? INT64_MAX : -INT64_MAX;
    }
}

static void add_to_transfer(struct inquiry *inquiry, uint32_t number, const hf_v1_history_row *row)
{
    const struct transfer_end end = {number, row->warehouse};
    add_units(&transfer_at(inquiry, number)->unaccounted, row);
    if (row->op == HF_OP_TRANSFER_OUT) {
        transfer_at(inquiry, number)->shipped_index = row->log_index;
        id_table_add(&inquiry->sources, bytes_of(&end, sizeof end));
    } else if (row->op == HF_OP_TRANSFER_IN) {
        id_table_add(&inquiry->receivers, bytes_of(&end, sizeof end));
    }
}

/* ---- the rows after at_ms, oldest first ---- */

/* Returns the number of the row's transfer. All rows of a shipment are in one log entry. */
static uint32_t find_transfer(struct inquiry *inquiry, const hf_v1_history_row *row)
{
    uint32_t id_count = inquiry->ids.count;
    uint32_t id = id_table_add(&inquiry->ids, bytes_of_string(row->order_id));
    uint32_t next = (uint32_t)(inquiry->transfers.len / sizeof(struct replaced));
    if (id == id_count) {
        buffer_append(&inquiry->first, &next, sizeof next);
        buffer_append(&inquiry->last, &next, sizeof next);
    } else if (row->op != HF_OP_TRANSFER_OUT ||
               row->log_index ==
                   transfer_at(inquiry, *number_at(&inquiry->last, id))->shipped_index) {
        return *number_at(&inquiry->last, id);
    }
    buffer_append(&inquiry->transfers, &(struct replaced){}, sizeof(struct replaced));
    *number_at(&inquiry->last, id) = next;
    return next;
}

static bool take_later_row(struct inquiry *inquiry, const hf_v1_history_row *row)
{
    struct transit_history *history = inquiry->history;
    const struct bytes sku = bytes_of_string(row->sku);
    if (row->log_index > inquiry->search->log_index) {
        return false;
    }
    if (!is_of_shipped_transfer(row) || transit_history_has_record(history, row)) {
        return true;
    }
    uint32_t number = find_transfer(inquiry, row);
    add_to_transfer(inquiry, number, row);
    if (transit_row_date(history, row) > history->at_ms &&
        bytes_begin_with(sku, bytes_of_string(history->sku_prefix))) {
        uint32_t line_count = inquiry->lines.count;
        uint32_t line = stock_keys_add(&inquiry->lines, sku, number + 1);
        if (line == line_count) {
            buffer_append(&inquiry->units, &(int64_t){0}, sizeof(int64_t));
        }
        add_units(units_at(inquiry, line), row);
    }
    return true;
}

/* ---- the rows up to at_ms, newest first ---- */

static void want_shipments(struct inquiry *inquiry)
{
    for (uint32_t line = 0; line < inquiry->lines.count; line++) {
        struct replaced *transfer = transfer_of_line(inquiry, line);
        if (*units_at(inquiry, line) != 0 && transfer->shipped_index == 0 && !transfer->is_wanted) {
            transfer->is_wanted = true;
            inquiry->wanted_count++;
        }
    }
}

static bool take_earlier_row(struct inquiry *inquiry, const hf_v1_history_row *row)
{
    uint32_t id;
    if (inquiry->wanted_count == 0 && row->log_index != inquiry->shipped_index) {
        return false;
    }
    if (!is_of_shipped_transfer(row) ||
        !id_table_find(&inquiry->ids, bytes_of_string(row->order_id), &id)) {
        return true;
    }
    uint32_t number = *number_at(&inquiry->first, id);
    const struct replaced *transfer = transfer_at(inquiry, number);
    bool is_shipment = row->op == HF_OP_TRANSFER_OUT;
    if (transfer->is_wanted && (transfer->shipped_index == 0 ||
                                (is_shipment && transfer->shipped_index == row->log_index))) {
        if (is_shipment && transfer->shipped_index == 0) {
            inquiry->wanted_count--;
            inquiry->shipped_index = row->log_index;
        }
        add_to_transfer(inquiry, number, row);
    }
    return true;
}

/* ---- the result ---- */

/* Passes rows to `take` until it returns false. */
static hf_verdict scan(struct inquiry *inquiry, hf_v1_list_history_request query,
                       bool (*take)(struct inquiry *inquiry, const hf_v1_history_row *row))
{
    struct cli *cli = inquiry->history->cli;
    hf_verdict verdict = HF_OK;
    query.size = sizeof query;
    query.page_size = LIMIT_PAGE_ROWS;
    query.all_skus = true;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            inquiry->history->message = memory_strdup(page->message);
            continue;
        }
        bool wants_more = true;
        for (size_t i = 0; i < page->count && wants_more; i++) {
            wants_more = take(inquiry, page->items[i]);
        }
        pages.more = pages.more && wants_more;
    }
    return verdict;
}

/* Units that arrive in a source were returned to it by a cancellation. */
static void find_destinations(struct inquiry *inquiry)
{
    for (uint32_t i = 0; i < inquiry->receivers.count; i++) {
        const struct bytes key = id_table_bytes(&inquiry->receivers, i);
        struct transfer_end end;
        uint32_t source;
        memcpy(&end, key.data, sizeof end);
        if (!id_table_find(&inquiry->sources, key, &source)) {
            transfer_at(inquiry, end.number)->receiver_count++;
            transfer_at(inquiry, end.number)->destination = end.warehouse;
        }
    }
}

/* Returns false if some units have no known destination. */
static bool add_lines(const struct inquiry *inquiry)
{
    bool is_complete = true;
    for (uint32_t line = 0; line < inquiry->lines.count; line++) {
        const struct replaced *transfer = transfer_of_line(inquiry, line);
        int64_t units = *units_at(inquiry, line);
        bool is_known = transfer->shipped_index != 0 && transfer->unaccounted == 0 &&
                        transfer->receiver_count == 1;
        if (units != 0 && is_known) {
            inquiry->search->add(inquiry->search->context, stock_keys_at(&inquiry->lines, line).sku,
                                 transfer->destination, units);
        }
        is_complete = is_complete && (units == 0 || is_known);
    }
    return is_complete;
}

hf_verdict replaced_transfers_read(struct transit_history *history,
                                   const struct replaced_search *search, bool *is_missing)
{
    struct inquiry inquiry = {.history = history, .search = search};
    hf_verdict verdict = scan(
        &inquiry, (hf_v1_list_history_request){.since_ms = history->at_ms + 1}, take_later_row);
    want_shipments(&inquiry);
    if (verdict == HF_OK && inquiry.wanted_count != 0) {
        verdict = scan(&inquiry,
                       (hf_v1_list_history_request){.since_ms = search->earliest_ms,
                                                    .until_ms = history->at_ms + 1,
                                                    .newest_first = true},
                       take_earlier_row);
    }
    find_destinations(&inquiry);
    *is_missing = !add_lines(&inquiry);
    buffer_free(&inquiry.transfers);
    id_table_free(&inquiry.ids);
    buffer_free(&inquiry.first);
    buffer_free(&inquiry.last);
    id_table_free(&inquiry.lines);
    buffer_free(&inquiry.units);
    id_table_free(&inquiry.sources);
    id_table_free(&inquiry.receivers);
    return verdict;
}
