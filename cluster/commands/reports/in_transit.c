/*
 * in_transit.c - see in_transit.h.
 *
 * A transfer's record has only its current state. For a past time, the units shipped and received
 * are read from the history of the source and destination stock levels.
 *
 * A history row has a booking time, at which the ledger wrote it. It may also have an earlier time
 * at which the change really occurred.
 */
#include "in_transit.h"

#include "cli/pages.h"
#include "files/stock_keys.h"

struct transit_search {
    struct in_transit *transit;
    struct cli *cli;
    const struct transit_filter *filter;
    /* For a past time: the ids of the transfers that were counted while open, and the creation time
     * of each as an int64_t. */
    struct id_table open_ids;
    struct buffer open_created_ms;
};

static bool can_continue(const struct transit_search *search)
{
    return search->transit->is_known && search->cli->exit_code == EXIT_CODE_DONE;
}

/* Handles the verdict of a call. If the caller may not read transfers, or the ledger version does
 * not support the query, the units in transit become unknown. That is not an error, because the
 * report can still value the stock on hand. Any other failed call is reported. */
static void check_call(struct transit_search *search, hf_verdict verdict, const char *message)
{
    if (verdict == HF_DENIED || verdict == HF_REFUSED) {
        search->transit->is_known = false;
        cli_note(search->cli, "units in transit are left out: %s", message);
    } else if (verdict < 0) {
        cli_fail_call(search->cli, verdict, message, NULL);
    }
}

/* Adds units in transit to the sum of a destination stock level. The sum saturates at INT64_MAX. */
static void add_units(struct transit_search *search, const char *sku, uint32_t warehouse,
                      int64_t units)
{
    struct in_transit *transit = search->transit;
    uint32_t count = transit->levels.count;
    uint32_t level = stock_keys_add(&transit->levels, bytes_of_string(sku), warehouse);
    if (level == count) { /* the stock level is new, and got the next number */
        buffer_append(&transit->units, &units, sizeof units);
    } else {
        int64_t *sums = (void *)transit->units.data;
        sums[level] = units > INT64_MAX - sums[level] ? INT64_MAX : sums[level] + units;
    }
}

static bool is_selected(const struct transit_search *search, const char *sku)
{
    return bytes_begin_with(bytes_of_string(sku), bytes_of_string(search->filter->sku_prefix));
}

/* ---- a past time ---- */

/* Returns the net units that the transfer had removed from one stock level by the filter's time.
 * The result is positive for a source, and negative for the destination. */
static int64_t units_taken(struct transit_search *search, const hf_v1_transfer_on_its_way *transfer,
                           const char *sku, uint32_t warehouse)
{
    const struct transit_filter *filter = search->filter;
    struct cli *cli = search->cli;
    /* The query selects rows by booking time. With by_occurred, a change that occurred by at_ms may
     * have been booked later, so the query must include all rows up to the transfer's closing time.
     * An open transfer has a closed_at_ms of 0, which means no limit. The query's until_ms is
     * exclusive, hence the + 1. */
    int64_t last_ms = filter->by_occurred ? transfer->closed_at_ms : filter->at_ms;
    hf_v1_list_history_request query = {.size = sizeof query,
                                        .sku = sku,
                                        .warehouse = warehouse,
                                        .page_size = LIMIT_PAGE_ROWS,
                                        .since_ms = transfer->created_at_ms,
                                        .until_ms = last_ms != 0 ? last_ms + 1 : 0};
    struct pages pages = pages_of(NULL, NULL);
    int64_t units = 0;
    pages.more = can_continue(search);
    while (pages_next(&pages)) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        check_call(search, verdict, page->message);
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_v1_history_row *row = page->items[i];
            /* Use the time of occurrence if the row has one, and otherwise the booking time. */
            int64_t time_ms = row->occurred_at_ms != 0 ? row->occurred_at_ms : row->time_ms;
            /* The history row of a transfer has the transfer id in order_id. */
            if ((row->op == HF_OP_TRANSFER_OUT || row->op == HF_OP_TRANSFER_IN) &&
                time_ms <= filter->at_ms && strcmp(row->order_id, transfer->transfer_id) == 0) {
                units -= row->on_hand_change;
            }
        }
    }
    return units;
}

/* Adds the units that were in transit at the filter's time. For each SKU, these are the units that
 * had left all sources, minus those that had reached the destination. */
static void add_past_lines(struct transit_search *search, const hf_v1_transfer_on_its_way *transfer)
{
    int64_t units = 0;
    for (size_t i = 0; i < transfer->progress_count; i++) {
        const char *sku = transfer->progress[i]->sku;
        if (!is_selected(search, sku)) {
            continue;
        }
        units += units_taken(search, transfer, sku, transfer->progress[i]->warehouse);
        /* One SKU can have several sources, whose lines are adjacent. After the last of them,
         * subtract the arrivals and record the SKU. */
        if (i + 1 == transfer->progress_count || strcmp(sku, transfer->progress[i + 1]->sku) != 0) {
            units += units_taken(search, transfer, sku, transfer->to_warehouse);
            add_units(search, sku, transfer->to_warehouse, units > 0 ? units : 0);
            units = 0;
        }
    }
}

/* ---- transfers ---- */

static bool may_be_in_transit(const struct transit_filter *filter,
                              const hf_v1_transfer_on_its_way *transfer)
{
    /* With by_occurred, the time of creation proves nothing, because the shipment may have occurred
     * before it was booked. */
    bool was_shipped =
        filter->at_ms == 0 || filter->by_occurred || transfer->created_at_ms <= filter->at_ms;
    bool was_closed = transfer->closed_at_ms != 0 && transfer->closed_at_ms <= filter->at_ms;
    return !transfer->from_outside && was_shipped && !was_closed &&
           (filter->warehouse == 0 || filter->warehouse == transfer->to_warehouse);
}

static void remember_open(struct transit_search *search, const hf_v1_transfer_on_its_way *transfer)
{
    id_table_add(&search->open_ids, bytes_of_string(transfer->transfer_id));
    buffer_append(&search->open_created_ms, &transfer->created_at_ms, sizeof(int64_t));
}

/* Returns true if the transfer has closed since it was counted. Ids can be reused, but an earlier
 * transfer with the same id had already closed when the open one was created. */
static bool was_counted_while_open(const struct transit_search *search,
                                   const hf_v1_transfer_on_its_way *transfer)
{
    const int64_t *created_ms = (const void *)search->open_created_ms.data;
    uint32_t number;
    return created_ms != NULL &&
           id_table_find(&search->open_ids, bytes_of_string(transfer->transfer_id), &number) &&
           transfer->closed_at_ms > created_ms[number];
}

static void add_transfer(struct transit_search *search, const char *id, bool closed)
{
    struct cli *cli = search->cli;
    const hf_v1_get_transfer_request get = {
        .size = sizeof get, .transfer_id = id, .closed = closed};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, &cli->reading.options, &reply));
    check_call(search, verdict, reply->message);
    if (verdict == HF_OK && search->filter->at_ms != 0) {
        if (!was_counted_while_open(search, reply->transfer)) {
            add_past_lines(search, reply->transfer);
        }
        if (!closed) {
            remember_open(search, reply->transfer);
        }
    } else if (verdict == HF_OK) {
        for (size_t i = 0; i < reply->transfer->lines_count; i++) {
            const hf_v1_line *line = reply->transfer->lines[i];
            if (is_selected(search, line->sku)) {
                add_units(search, line->sku, reply->transfer->to_warehouse, line->quantity);
            }
        }
    }
    hf_free(reply);
}

static void add_transfers(struct transit_search *search, bool closed)
{
    struct cli *cli = search->cli;
    hf_v1_list_transfers_request query = {
        .size = sizeof query, .page_size = LIMIT_PAGE_ROWS, .closed = closed};
    struct pages pages = pages_of(NULL, NULL);
    pages.more = can_continue(search);
    while (pages_next(&pages)) {
        hf_v1_list_transfers_response *page;
        query.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_transfers(cli->client, &query, &cli->reading.options, &page));
        check_call(search, verdict, page->message);
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count && can_continue(search); i++) {
            if (may_be_in_transit(search->filter, page->items[i])) {
                add_transfer(search, page->items[i]->transfer_id, closed);
            }
        }
        pages.more = pages.more && can_continue(search);
    }
}

bool in_transit_read(struct in_transit *transit, struct cli *cli,
                     const struct transit_filter *filter)
{
    struct transit_search search = {.transit = transit, .cli = cli, .filter = filter};
    transit->is_known = true;
    add_transfers(&search, false);
    /* A transfer that is closed now may have been in transit at a past time. Read closed transfers
     * after open ones, so that a transfer that closes between the two reads is not missed. */
    if (filter->at_ms != 0) {
        add_transfers(&search, true);
    }
    id_table_free(&search.open_ids);
    buffer_free(&search.open_created_ms);
    if (!transit->is_known) {
        in_transit_free(transit);
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

int64_t in_transit_take(struct in_transit *transit, uint32_t level)
{
    int64_t *sums = (void *)transit->units.data;
    int64_t units = sums[level];
    sums[level] = 0;
    return units;
}

void in_transit_free(struct in_transit *transit)
{
    id_table_free(&transit->levels);
    buffer_free(&transit->units);
    *transit = (struct in_transit){0};
}
