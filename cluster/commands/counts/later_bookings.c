/* later_bookings.c - see later_bookings.h. */
#include "later_bookings.h"

#include <inttypes.h>

#include "base/limits.h"
#include "cli/level_reads.h"
#include "cli/pages.h"
#include "output/readable.h"
#include "output/table.h"

constexpr size_t MAX_NAMED_BOOKINGS = 20;

/* What a count line has found, in total or for one of its lots. */
struct finding {
    int64_t counted_at_ms;
    bool has_surplus;
    bool has_shortage;
};

struct booking {
    const char *sku;
    const char *kind;
    int64_t change;
    bool is_change_known; /* if not, only its sign is */
    int64_t occurred_at_ms;
    const char *reference;
    const char *reason;
    const char *actor;
};

struct search {
    struct level_read read; /* its levels are the lines with a difference */
    struct buffer findings; /* a struct finding for each of them */
    uint32_t warehouse;
    int64_t earliest_ms;
    struct buffer named; /* the first bookings, one on each line */
    size_t found;
};

/* ---- the rule ---- */

static bool may_repeat(const struct finding *finding, const struct booking *booking)
{
    return booking->occurred_at_ms > finding->counted_at_ms &&
           ((booking->change > 0 && finding->has_surplus) ||
            (booking->change < 0 && finding->has_shortage));
}

static void append_part(struct buffer *text, const char *prefix, const char *name)
{
    if (name[0] != '\0') {
        buffer_printf(text, "%s", prefix);
        append_name(text, bytes_of_string(name));
    }
}

static void check_booking(struct search *search, const struct booking *booking)
{
    const struct finding *findings = (const void *)search->findings.data;
    char time[READABLE_BYTES];
    uint32_t level;
    if (!stock_keys_find(&search->read.levels, booking->sku, search->warehouse, &level) ||
        !may_repeat(&findings[level], booking) || ++search->found > MAX_NAMED_BOOKINGS) {
        return;
    }
    append_part(&search->named, "\n", booking->sku);
    buffer_printf(&search->named, ": %s", booking->kind);
    if (booking->is_change_known) {
        buffer_printf(&search->named, " %+" PRId64, booking->change);
    }
    append_part(&search->named, " of ", booking->reference);
    append_part(&search->named, " as ", booking->reason);
    append_part(&search->named, " by ", booking->actor);
    buffer_printf(&search->named, " at %s", readable_local_time(booking->occurred_at_ms, time));
}

/* ---- reading ---- */

static bool accept_page(struct search *search, struct pages *pages, hf_verdict verdict, void *page,
                        const char *message)
{
    error_set(&search->read.failure, "%s", message);
    return pages_accept(pages, verdict, page);
}

static void add_finding(struct search *search, const hf_v1_counted_line *line)
{
    struct finding finding = {line->counted_at_ms, line->difference > 0, line->difference < 0};
    for (size_t i = 0; i < line->lot_differences_count; i++) {
        finding.has_surplus |= line->lot_differences[i]->quantity > 0;
        finding.has_shortage |= line->lot_differences[i]->quantity < 0;
    }
    stock_keys_add(&search->read.levels, bytes_of_string(line->sku), search->warehouse);
    buffer_append(&search->findings, &finding, sizeof finding);
    if (search->earliest_ms == 0 || line->counted_at_ms < search->earliest_ms) {
        search->earliest_ms = line->counted_at_ms;
    }
}

/* An empty `chosen` stands for all SKUs. */
static hf_verdict read_lines(struct search *search, const char *count_id,
                             const struct id_table *chosen)
{
    struct cli *cli = search->read.cli;
    hf_verdict verdict = HF_OK;
    uint32_t number;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        const hf_v1_list_count_lines_request list = {.size = sizeof list,
                                                     .page_size = LIMIT_PAGE_ROWS,
                                                     .page_token = pages.token,
                                                     .count_id = count_id,
                                                     .which = HF_LINES_DIFFERENT};
        hf_v1_list_count_lines_response *page;
        verdict = CLI_CALL(cli, hf_v1_list_count_lines(cli->client, &list, nullptr, &page));
        bool is_read = accept_page(search, &pages, verdict, page, page->message);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_v1_counted_line *line = page->items[i];
            if (!line->posted && (chosen->count == 0 ||
                                  id_table_find(chosen, bytes_of_string(line->sku), &number))) {
                add_finding(search, line);
            }
        }
    }
    return verdict;
}

/* A pending receipt shows only its largest line, so the other SKUs come from its transfer. */
static void check_other_lines(struct search *search, struct booking receipt)
{
    struct cli *cli = search->read.cli;
    const char *largest = receipt.sku;
    const hf_v1_get_transfer_request get = {.size = sizeof get, .transfer_id = receipt.reference};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, nullptr, &reply));
    receipt.is_change_known = false;
    for (size_t i = 0; verdict == HF_OK && i < reply->transfer->lines_count; i++) {
        receipt.sku = reply->transfer->lines[i]->sku;
        if (strcmp(receipt.sku, largest) != 0) {
            check_booking(search, &receipt);
        }
    }
    hf_free(reply);
}

/* An approval books a movement as of its request. A pending set replaces a count instead. */
static void check_pending(struct search *search, const hf_v1_waiting_adjustment *pending)
{
    struct booking booking = {.sku = pending->sku,
                              .change = pending->change,
                              .is_change_known = true,
                              .occurred_at_ms = pending->asked_at_ms,
                              .reference = pending->transfer_id,
                              .reason = pending->reason,
                              .actor = pending->actor};
    const char *command = pending->command;
    if (strcmp(command, "receive_transfer") == 0 && pending->change > 0) {
        booking.kind = "pending receipt";
        check_other_lines(search, booking);
    } else if (strcmp(command, "mark_stock") == 0 && pending->change < 0) {
        booking.kind = "pending write-off";
    } else if (strcmp(command, "transfer") == 0 || strcmp(command, "ship_transfer") == 0) {
        booking.kind = "pending transfer";
    } else if (!pending->set && (command[0] == '\0' || strcmp(command, "adjust_stock") == 0)) {
        booking.kind = "pending adjustment";
    } else {
        return;
    }
    check_booking(search, &booking);
}

static hf_verdict read_pending(struct search *search)
{
    struct cli *cli = search->read.cli;
    hf_verdict verdict = HF_OK;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        const hf_v1_list_waiting_adjustments_request list = {
            .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_v1_list_waiting_adjustments_response *page;
        verdict = CLI_CALL(cli, hf_v1_list_waiting_adjustments(cli->client, &list, nullptr, &page));
        bool is_read = accept_page(search, &pages, verdict, page, page->message);
        for (size_t i = 0; is_read && i < page->count; i++) {
            if (page->items[i]->warehouse == search->warehouse) {
                check_pending(search, page->items[i]);
            }
        }
    }
    return verdict;
}

/* Returns nullptr for a sale, and for a row that moves no units. */
static const char *kind_of(hf_history_op op)
{
    switch (op) {
    case HF_OP_ADJUST:
        return "adjustment";
    case HF_OP_WRITE_OFF:
        return "write-off";
    case HF_OP_RETURN:
        return "return";
    case HF_OP_TRANSFER_IN:
        return "transfer in";
    case HF_OP_TRANSFER_OUT:
        return "transfer out";
    default:
        return nullptr;
    }
}

static void check_row(void *user, uint32_t, const hf_v1_history_row *row)
{
    const struct booking booking = {.sku = row->sku,
                                    .kind = kind_of(row->op),
                                    .change = row->on_hand_change,
                                    .is_change_known = true,
                                    .occurred_at_ms = row->occurred_at_ms != 0 ? row->occurred_at_ms
                                                                               : row->time_ms,
                                    .reference = row->order_id,
                                    .reason = row->reason,
                                    .actor = row->actor};
    if (booking.kind != nullptr) {
        check_booking(user, &booking);
    }
}

/* A positive verdict other than HF_OK means that the count does not exist. */
static hf_verdict run_search(struct search *search, const char *count_id,
                             const struct id_table *chosen)
{
    struct cli *cli = search->read.cli;
    hf_count_list *list;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, count_id, nullptr, &list));
    error_set(&search->read.failure, "%s", list->message);
    if (verdict == HF_OK && list->items[0].state == HF_COUNT_OPEN) {
        search->warehouse = list->items[0].warehouse;
        verdict = read_lines(search, count_id, chosen);
    }
    hf_free(list);
    /* The pending bookings come first, so that one that is approved meanwhile is not missed. */
    if (verdict == HF_OK && search->read.levels.count > 0) {
        verdict = read_pending(search);
    }
    return verdict == HF_OK
               ? level_read_history(&search->read, search->earliest_ms, 0, check_row, search)
               : verdict;
}

void later_bookings_describe(struct cli *cli, const char *count_id, const hf_line *skus,
                             size_t sku_count, struct buffer *note)
{
    struct search search = {.read = {.cli = cli}};
    struct id_table chosen = {};
    for (size_t i = 0; i < sku_count; i++) {
        id_table_add(&chosen, bytes_of_string(skus[i].sku));
    }
    if (run_search(&search, count_id, &chosen) < 0) {
        buffer_printf(note, "warning: cannot check for bookings that this count repeats: %s",
                      search.read.failure.text);
    } else if (search.found > 0) {
        buffer_printf(note, "warning: these bookings occurred after their SKU was counted, and go "
                            "the same way as its difference. If the count found the same units, "
                            "they are booked twice: count the SKU again, or reject a pending "
                            "booking");
        buffer_append_bytes(note, buffer_bytes(&search.named));
        if (search.found > MAX_NAMED_BOOKINGS) {
            buffer_printf(note, "\nand %zu more", search.found - MAX_NAMED_BOOKINGS);
        }
    }
    id_table_free(&chosen);
    buffer_free(&search.findings);
    buffer_free(&search.named);
    level_read_free(&search.read);
}

void later_bookings_print(const struct cli *cli, struct bytes note)
{
    for (size_t start = 0, end = 0; start < note.len; start = ++end) {
        while (end < note.len && note.data[end] != '\n') {
            end++;
        }
        cli_note(cli, "%.*s", (int)(end - start), (const char *)note.data + start);
    }
}
