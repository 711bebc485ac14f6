/* in_transit.c - see in_transit.h. */
#include "in_transit.h"

#include <stdckdint.h>

#include "cli/pages.h"
#include "cli/setting_value.h"
#include "files/stock_keys.h"
#include "transit_history.h"

constexpr int64_t RECENT_MS = 600000;

struct transit_search {
    struct in_transit *transit;
    struct cli *cli;
    const struct transit_filter *filter;
    struct transit_history history;
    /* For a past time: the ids of the transfers that were counted while open, and the creation time
     * of each as an int64_t. */
    struct id_table open_ids;
    struct buffer open_created_ms;
    uint64_t log_index; /* of the first page of transfers */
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

/* Adds units in transit to the sum of a destination stock level. The sum saturates. */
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
        if (ckd_add(&sums[level], sums[level], units)) {
            sums[level] = units > 0 ? INT64_MAX : -INT64_MAX;
        }
    }
}

/* Adds the units that were in transit at the filter's time. */
static void add_past_units(struct transit_search *search)
{
    hf_verdict verdict = transit_history_read(&search->history);
    check_call(search, verdict, search->history.message);
    size_t count;
    const struct transit_line *lines = transit_history_lines(&search->history, &count);
    for (size_t i = 0; verdict == HF_OK && i < count; i++) {
        if (lines[i].units != 0) {
            add_units(search, lines[i].sku, lines[i].to_warehouse, lines[i].units);
        }
    }
}

/* ---- completeness ---- */

enum warehouses : uint8_t {
    ONE_WAREHOUSE,
    SEVERAL_WAREHOUSES,
    UNKNOWN_WAREHOUSES, /* the user may not be allowed to read all of them */
};

/* Finds out how many warehouses have the selected SKUs. */
static enum warehouses count_warehouses(struct transit_search *search)
{
    struct cli *cli = search->cli;
    /* Only the list of warehouses is needed, and a recent period reads little history. */
    const hf_v1_get_report_request query = {.size = sizeof query,
                                            .kind = HF_V1_REPORT_KIND_STOCK,
                                            .sku_prefix = search->filter->sku_prefix,
                                            .since_ms = clock_wall_ms() - RECENT_MS,
                                            .max_rows = 1};
    hf_v1_get_report_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_report(cli->client, &query, &cli->reading.options, &reply));
    enum warehouses found = UNKNOWN_WAREHOUSES;
    if (verdict == HF_OK) {
        found = reply->warehouse_totals_count > 1 ? SEVERAL_WAREHOUSES : ONE_WAREHOUSE;
    }
    hf_free(reply);
    return found;
}

/* Units can be received in any warehouse, and the history omits those outside the user's scope. */
static bool lacks_arrivals(const struct transit_search *search)
{
    size_t count;
    const struct transit_line *lines = transit_history_lines(&search->history, &count);
    for (size_t i = 0; i < count; i++) {
        if (lines[i].arrivals_read < lines[i].arrived) {
            return true;
        }
    }
    return false;
}

/* A transfer is purged order_retention after it closes. */
static bool precedes_retention(struct transit_search *search)
{
    struct cli *cli = search->cli;
    hf_settings *settings;
    hf_verdict verdict =
        CLI_CALL(cli, hf_get_settings(cli->client, &cli->reading.options, &settings));
    check_call(search, verdict, settings->message);
    bool precedes =
        verdict == HF_OK &&
        search->filter->at_ms + setting_value(settings, "order_retention") < clock_wall_ms();
    hf_free(settings);
    return precedes;
}

/* The units in transit are complete only if the transfers' records and the history's rows explain
 * each other. The history is searched no further back than order_retention, to limit the cost. */
static void check_completeness(struct transit_search *search)
{
    struct in_transit *transit = search->transit;
    enum warehouses warehouses = count_warehouses(search);
    if (warehouses == ONE_WAREHOUSE) {
        return;
    }
    transit->is_incomplete =
        (warehouses == UNKNOWN_WAREHOUSES && lacks_arrivals(search)) || precedes_retention(search);
    if (!transit->is_incomplete && can_continue(search)) {
        hf_verdict verdict = transit_history_find_missing(&search->history, search->log_index,
                                                          &transit->is_incomplete);
        check_call(search, verdict, search->history.message);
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

static void add_current_units(struct transit_search *search,
                              const hf_v1_transfer_on_its_way *transfer)
{
    struct bytes prefix = bytes_of_string(search->filter->sku_prefix);
    for (size_t i = 0; i < transfer->lines_count; i++) {
        const hf_v1_line *line = transfer->lines[i];
        if (bytes_begin_with(bytes_of_string(line->sku), prefix)) {
            add_units(search, line->sku, transfer->to_warehouse, line->quantity);
        }
    }
}

static void add_transfer(struct transit_search *search, const hf_v1_transfer_on_its_way *transfer,
                         bool closed, uint64_t log_index)
{
    if (search->filter->at_ms == 0) {
        add_current_units(search, transfer);
        return;
    }
    if (!was_counted_while_open(search, transfer)) {
        transit_history_add(&search->history, transfer, log_index);
    }
    if (!closed) {
        remember_open(search, transfer);
    }
}

static void add_transfers(struct transit_search *search, bool closed)
{
    struct cli *cli = search->cli;
    hf_v1_list_transfers_request query = {
        .size = sizeof query, .page_size = LIMIT_PAGE_ROWS, .closed = closed, .with_lines = true};
    struct pages pages = pages_of(NULL, NULL);
    pages.more = can_continue(search);
    while (pages_next(&pages)) {
        hf_v1_list_transfers_response *page;
        query.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_transfers(cli->client, &query, &cli->reading.options, &page));
        check_call(search, verdict, page->message);
        bool is_read = pages_accept(&pages, verdict, page);
        if (is_read && search->log_index == 0) {
            search->log_index = page->log_index;
        }
        for (size_t i = 0; is_read && i < page->count; i++) {
            transit_history_note_record(&search->history, page->items[i]);
            if (may_be_in_transit(search->filter, page->items[i])) {
                add_transfer(search, page->items[i], closed, page->log_index);
            }
        }
    }
}

bool in_transit_read(struct in_transit *transit, struct cli *cli,
                     const struct transit_filter *filter)
{
    struct transit_search search = {.transit = transit,
                                    .cli = cli,
                                    .filter = filter,
                                    .history = {.cli = cli,
                                                .at_ms = filter->at_ms,
                                                .by_occurred = filter->by_occurred,
                                                .cut_off_ms = filter->cut_off_ms,
                                                .sku_prefix = filter->sku_prefix}};
    transit->is_known = true;
    add_transfers(&search, false);
    /* A transfer that is closed now may have been in transit at a past time. Read closed transfers
     * after open ones, so that a transfer that closes between the two reads is not missed. */
    if (filter->at_ms != 0) {
        add_transfers(&search, true);
    }
    if (can_continue(&search)) {
        add_past_units(&search);
    }
    if (can_continue(&search) && filter->at_ms != 0) {
        check_completeness(&search);
    }
    transit_history_free(&search.history);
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
