/*
 * import_transfers.c - imports transfers that are in transit.
 *
 * Each transfer is shipped with its original time as occurred_at. The stock list (the file of
 * on-hand quantities) was imported after that time, and already excludes the shipped units. The
 * ledger sees that the shipment is older than those quantities, and does not take the units from
 * the source again.
 *
 * A transfer is not sent if its id is open in the ledger, if an earlier import created it, or if
 * it has been closed since it was exported.
 */
#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/id_lookup.h"
#include "cli/pages.h"
#include "commands/import/import.h"
#include "commands/import/lot_rows.h"
#include "commands/import/restore.h"
#include "files/cell.h"
#include "files/cell_time.h"
#include "output/summary.h"

enum column {
    COLUMN_ID,
    COLUMN_SKU,
    COLUMN_FROM,
    COLUMN_TO,
    COLUMN_UNITS,
    COLUMN_SHIPPED,
    COLUMN_EXPECTED,
    COLUMN_CONDITION,
    COLUMN_LOT
};

static const struct table_column columns[] = {
    [COLUMN_ID] = {.name = "transfer_id"},
    [COLUMN_SKU] = {.name = "sku"},
    [COLUMN_FROM] = {.name = "from_warehouse"},
    [COLUMN_TO] = {.name = "to_warehouse"},
    [COLUMN_UNITS] = {.name = "in_transit"},
    [COLUMN_SHIPPED] = {.name = "created_at"},
    [COLUMN_EXPECTED] = {.name = "expected_at", .optional = true},
    [COLUMN_CONDITION] = {.name = "condition", .optional = true},
    [COLUMN_LOT] = {.name = "lot", .optional = true},
    {.name = NULL},
};
static const struct table_layout layout = {.name = "goods in transit",
                                           .columns = columns,
                                           .kind = FILE_TRANSFERS,
                                           .is_own = true,
                                           .marks = COLUMN_NAMES("transfer_id", "in_transit")};
const struct table_layout *const transfer_layouts[] = {&layout, NULL};

enum presence : uint8_t {
    TRANSFER_ABSENT,
    TRANSFER_IMPORTED, /* an import created it, or it is closed and was shipped at the same time */
    TRANSFER_ID_TAKEN, /* an open transfer has the id, but no import created it */
};

struct transfer {
    enum presence presence;
    bool force;
    bool lacks_expected; /* expected_ms was dropped */
    uint64_t line;       /* the file line of the transfer's first row */
    uint32_t to_warehouse;
    bool from_outside;
    int64_t shipped_ms;
    int64_t expected_ms;
    hf_v1_condition condition; /* 0 for sellable units */
    struct buffer lines;       /* hf_line; each owns its SKU string */
    struct buffer lots; /* hf_named_lot; each owns its id, and points to the SKU of its line */
};

struct transfers_import {
    const struct import *import;
    struct id_table ids;
    struct buffer transfers; /* a struct transfer for each id */
    /* The transfers before a denied lookup are imported, and the failure is reported afterwards. */
    uint32_t known;
    hf_verdict failure_verdict;
    struct error failure;
    uint64_t rows;
    uint64_t created;
    uint64_t unchanged;
    struct line_errors refused;
};

static struct transfer *transfer_at(const struct transfers_import *run, uint32_t number)
{
    return (struct transfer *)(void *)run->transfers.data + number;
}

static hf_line *lines_of(const struct transfer *transfer, size_t *count)
{
    *count = transfer->lines.len / sizeof(hf_line);
    return (hf_line *)(void *)transfer->lines.data;
}

/* ---- the file ---- */

static bool take_time(const struct table_file *file, enum column column, int64_t *time_ms,
                      struct error *error)
{
    struct error why;
    struct bytes cell = table_file_text(file, column);
    return (cell.len == 0 && columns[column].optional) || cell_time(cell, time_ms, &why) ||
           table_file_refuse(file, column, error, "%s", why.text);
}

static bool take_condition(const struct table_file *file, struct transfer *row, struct error *error)
{
    struct bytes cell = table_file_text(file, COLUMN_CONDITION);
    if (cell.len == 0 || cell_is_name(cell, "sellable")) {
        return true;
    }
    if (cell_is_name(cell, "damaged")) {
        row->condition = HF_V1_CONDITION_DAMAGED;
    } else if (cell_is_name(cell, "inspection")) {
        row->condition = HF_V1_CONDITION_INSPECTION;
    } else {
        return table_file_refuse(file, COLUMN_CONDITION, error,
                                 "is unknown; use SELLABLE, DAMAGED or INSPECTION");
    }
    return (!row->from_outside && row->expected_ms == 0) ||
           table_file_refuse(file, COLUMN_CONDITION, error,
                             "requires a from_warehouse other than 0, and an empty expected_at");
}

static char *copy_id(struct bytes id)
{
    char *copy = memory_zalloc(id.len + 1);
    memcpy(copy, id.data, id.len);
    return copy;
}

/* Appends a line to the transfer, and the line's lot if it has one. Several lines may name the same
 * stock level, because the ledger adds them up. */
static void add_line(struct transfer *transfer, hf_line line, struct bytes lot)
{
    buffer_append(&transfer->lines, &line, sizeof line);
    if (lot.len > 0) {
        const hf_named_lot named = {.lot = copy_id(lot),
                                    .quantity = line.quantity,
                                    .sku = line.sku,
                                    .warehouse = line.warehouse};
        buffer_append(&transfer->lots, &named, sizeof named);
    }
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct transfers_import *run = user;
    struct transfer row = {.line = table_file_line(file)};
    struct bytes id;
    struct bytes sku;
    struct bytes lot;
    int64_t from;
    int64_t to;
    int64_t units;
    if (!table_file_id(file, COLUMN_ID, &id, error) ||
        !table_file_id(file, COLUMN_SKU, &sku, error) ||
        !lot_id_read(file, COLUMN_LOT, &lot, error) ||
        !table_file_number(file, COLUMN_FROM, 0, UINT32_MAX, &from, error) ||
        !table_file_number(file, COLUMN_TO, 1, UINT32_MAX, &to, error) ||
        !table_file_number(file, COLUMN_UNITS, 1, LIMIT_QUANTITY, &units, error) ||
        !take_time(file, COLUMN_SHIPPED, &row.shipped_ms, error) ||
        !take_time(file, COLUMN_EXPECTED, &row.expected_ms, error)) {
        return false;
    }
    row.to_warehouse = (uint32_t)to;
    row.from_outside = from == 0;
    if (!take_condition(file, &row, error)) {
        return false;
    }
    uint32_t previous_count = run->ids.count;
    uint32_t number = id_table_add(&run->ids, id);
    if (number == previous_count) {
        buffer_append(&run->transfers, &row, sizeof row);
    }
    struct transfer *transfer = transfer_at(run, number);
    if (row.to_warehouse != transfer->to_warehouse || row.from_outside != transfer->from_outside ||
        row.shipped_ms != transfer->shipped_ms || row.expected_ms != transfer->expected_ms ||
        row.condition != transfer->condition) {
        return table_file_refuse(
            file, COLUMN_ID, error,
            "has another destination, origin, time or condition than on line %" PRIu64,
            transfer->line);
    }
    if (transfer->lines.len == LIMIT_LINES * sizeof(hf_line)) {
        return table_file_refuse(file, COLUMN_ID, error, "has more than %d lines", LIMIT_LINES);
    }
    add_line(transfer, (hf_line){copy_id(sku), (uint32_t)from, units}, lot);
    run->rows++;
    return true;
}

/* ---- the ledger ---- */

static void note_existing(struct transfers_import *run, const hf_v1_transfer_on_its_way *existing,
                          bool closed)
{
    uint32_t number;
    if (!id_table_find(&run->ids, bytes_of_string(existing->transfer_id), &number) ||
        transfer_at(run, number)->presence != TRANSFER_ABSENT) {
        return;
    }
    struct transfer *transfer = transfer_at(run, number);
    /* A spreadsheet may have dropped the milliseconds. */
    bool is_same = closed && llabs(existing->created_at_ms - transfer->shipped_ms) < 1000;
    if (is_same || strcmp(existing->reason, IMPORT_REASON) == 0) {
        transfer->presence = TRANSFER_IMPORTED;
    } else if (!closed) {
        transfer->presence = TRANSFER_ID_TAKEN;
    }
}

struct transfer_search {
    struct transfers_import *run;
    bool closed;
};

static hf_verdict get_existing(void *user, const char *id, struct error *failure)
{
    const struct transfer_search *search = user;
    struct cli *cli = search->run->import->cli;
    const hf_v1_get_transfer_request get = {
        .size = sizeof get, .transfer_id = id, .closed = search->closed};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, nullptr, &reply));
    if (verdict < 0) {
        error_set(failure, "%s", reply->message);
    } else if (verdict == HF_OK) {
        note_existing(search->run, reply->transfer, search->closed);
    }
    hf_free(reply);
    return verdict;
}

static hf_verdict list_existing(void *user, const char *const *ids, size_t count,
                                struct error *failure)
{
    const struct transfer_search *search = user;
    struct cli *cli = search->run->import->cli;
    hf_v1_list_transfers_request list = {.size = sizeof list,
                                         .page_size = LIMIT_PAGE_ROWS,
                                         .closed = search->closed,
                                         .transfer_ids = ids,
                                         .transfer_ids_count = count};
    hf_verdict verdict = HF_OK;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_transfers_response *page;
        list.page_token = pages.token;
        verdict = CLI_CALL(cli, hf_v1_list_transfers(cli->client, &list, nullptr, &page));
        if (!pages_accept(&pages, verdict, page)) {
            error_set(failure, "%s", page->message);
        }
        for (size_t i = 0; i < page->count; i++) {
            note_existing(search->run, page->items[i], search->closed);
        }
    }
    return verdict;
}

/* Looks up those of the first run->known transfers that have not been found yet. */
static void find_absent(struct transfers_import *run, bool closed)
{
    struct id_table absent = {};
    for (uint32_t i = 0; i < run->known; i++) {
        if (transfer_at(run, i)->presence == TRANSFER_ABSENT) {
            id_table_add(&absent, id_table_bytes(&run->ids, i));
        }
    }
    struct transfer_search search = {run, closed};
    const struct id_lookup lookup = {.cli = run->import->cli,
                                     .ids = &absent,
                                     .user = &search,
                                     .get = get_existing,
                                     .list = list_existing,
                                     .progress = "transfers checked"};
    uint32_t done;
    struct error failure;
    hf_verdict verdict = id_lookup_run(&lookup, &done, &failure);
    if (verdict != HF_OK) {
        run->failure_verdict = verdict;
        run->failure = failure;
        if (verdict != HF_DENIED ||
            !id_table_find(&run->ids, id_table_bytes(&absent, done), &run->known)) {
            run->known = 0;
        }
    }
    id_table_free(&absent);
}

/* Sets the presence of the transfers before run->known, which is all unless a lookup fails. The
 * closed transfers are read last, so that one that closes meanwhile is not missed. */
static void find_existing(struct transfers_import *run)
{
    run->known = run->ids.count;
    find_absent(run, false);
    find_absent(run, true);
}

/* Adds a MarkStock for one line of a transfer of damaged or inspection units.
 *
 * For a backdated shipment, the ledger leaves the source's on_hand unchanged, but still
 * subtracts the units from the source's damaged or inspection quantity. The stock list already
 * excludes these units, so they would be subtracted twice. To compensate, they are marked first,
 * as of the shipping time. */
static void add_mark_stock(struct restoration *restoration, const struct transfer *transfer,
                           const hf_line *line)
{
    hf_request mark = HF_REQUEST(HF_MARK_STOCK);
    const hf_named_lot *lots = (const void *)transfer->lots.data;
    for (size_t i = 0; i < transfer->lots.len / sizeof *lots; i++) {
        /* Compare the pointers. A lot shares its SKU string with the line from the same file
         * row. */
        if (lots[i].sku == line->sku) {
            mark.lots = &lots[i];
            mark.lots_count = 1;
        }
    }
    mark.command.sku = line->sku;
    mark.command.warehouse = line->warehouse;
    mark.command.quantity = line->quantity;
    mark.command.reason = IMPORT_REASON;
    mark.condition = transfer->condition;
    mark.occurred_at_ms = transfer->shipped_ms;
    mark.force = true;
    restoration_add(restoration, &mark);
}

/* Adds a ShipTransfer, together with the commands that prepare its source stock levels. */
static void add_shipment(struct restoration *restoration, const char *id,
                         const struct transfer *transfer)
{
    hf_request request = HF_REQUEST(HF_SHIP_TRANSFER);
    request.command.lines = lines_of(transfer, &request.command.line_count);
    request.command.reason = IMPORT_REASON;
    request.transfer_id = id;
    request.to_warehouse = transfer->to_warehouse;
    request.from_outside = transfer->from_outside;
    request.reuse_id = transfer->from_outside; /* find_existing has looked for a repetition */
    request.from_condition = transfer->condition;
    /* The source may have fewer damaged or inspection units than it shipped. */
    request.force = transfer->force || transfer->condition != 0;
    request_set_lots(&request, &transfer->lots);
    request.expected_at_ms = transfer->expected_ms;
    request.occurred_at_ms = transfer->from_outside ? 0 : transfer->shipped_ms;
    for (size_t i = 0; !transfer->from_outside && i < request.command.line_count; i++) {
        const hf_line *line = &request.command.lines[i];
        /* Ask for no units. This only ensures that the source level is not retired during the
         * shipment. */
        restoration_need(restoration, line->sku, line->warehouse, (struct restore_need){0});
        if (transfer->condition != 0) {
            add_mark_stock(restoration, transfer, line);
        }
    }
    restoration_add(restoration, &request);
}

/* Prepares a retry if a rule for lots has refused the transfer, which may have taken effect after
 * the original shipment. Returns false for any other refusal.
 * - HF_LOT_REQUIRED: the source now has the policy lots_required. The retry sets `force`.
 * - HF_LOT_BLOCKED: a lot is now recalled or too old to sell. The retry omits the expected arrival
 *   time, because units with such a time can be promised to customers. */
static bool prepare_retry(struct transfer *transfer, hf_verdict verdict)
{
    if (verdict == HF_LOT_REQUIRED && !transfer->force) {
        transfer->force = true;
        return true;
    }
    if (verdict == HF_LOT_BLOCKED && transfer->expected_ms != 0) {
        transfer->expected_ms = 0;
        transfer->lacks_expected = true;
        return true;
    }
    return false;
}

static void refuse_transfer(struct transfers_import *run, uint32_t number, const char *why)
{
    import_add_error(run->import, &run->refused, transfer_at(run, number)->line,
                     "transfer %.100s: %s", id_table_text(&run->ids, number), why);
}

/* Ships the transfers as one batch. If the ledger refuses it, bisects the batch to find the refused
 * transfer. Returns false after reporting a failed call. */
static bool ship(struct transfers_import *run, const uint32_t *numbers, size_t count)
{
    struct cli *cli = run->import->cli;
    struct transfer *first = transfer_at(run, numbers[0]);
    struct error why;
    hf_verdict verdict;
    do {
        struct restoration restoration = {.is_divisible = count > 1};
        for (size_t i = 0; i < count; i++) {
            add_shipment(&restoration, id_table_text(&run->ids, numbers[i]),
                         transfer_at(run, numbers[i]));
        }
        verdict = restoration_send(&restoration, cli, &why);
    } while (count == 1 && prepare_retry(first, verdict));
    if (verdict > HF_OK && count > 1) {
        return ship(run, numbers, count / 2) && ship(run, numbers + count / 2, count - count / 2);
    }
    if (verdict > HF_OK) {
        refuse_transfer(run, numbers[0], why.text);
    } else if (verdict == HF_OK) {
        run->created += count;
    }
    if (verdict == HF_OK && first->lacks_expected) {
        cli_note(cli, "transfer %.100s has a blocked lot, so it is imported without expected_at",
                 id_table_text(&run->ids, numbers[0]));
    }
    /* A refusal is a positive verdict too, and does not stop the import. */
    return verdict > 0;
}

/* Returns false after reporting a failed call. */
static bool import_all(struct transfers_import *run)
{
    uint32_t batch[RESTORE_BATCH_ITEMS];
    size_t count = 0;
    size_t lines = 0;
    for (uint32_t i = 0; i < run->known; i++) {
        const struct transfer *transfer = transfer_at(run, i);
        size_t line_count = transfer->lines.len / sizeof(hf_line);
        if (count == RESTORE_BATCH_ITEMS ||
            (count > 0 && lines + line_count > RESTORE_BATCH_LINES)) {
            progress_show(i, run->ids.count, "transfers");
            if (!ship(run, batch, count)) {
                return false;
            }
            count = lines = 0;
        }
        if (transfer->presence == TRANSFER_IMPORTED) {
            run->unchanged++;
        } else if (transfer->presence == TRANSFER_ID_TAKEN) {
            refuse_transfer(run, i, "another transfer with this id is in transit");
        } else if (run->import->dry_run) {
            run->created++;
        } else {
            batch[count++] = i;
            lines += line_count;
        }
    }
    return count == 0 || ship(run, batch, count);
}

static void run_import(struct transfers_import *run)
{
    find_existing(run);
    bool good = import_all(run);
    progress_clear();
    if (good && run->failure_verdict < 0) {
        cli_fail_call(run->import->cli, run->failure_verdict, run->failure.text, nullptr);
        good = false;
    }
    const struct statistic statistics[] = {
        {"lines", (double)run->rows, 0},
        {"transfers", (double)run->ids.count, 0},
        {"created", (double)run->created, 0},
        {"unchanged", (double)run->unchanged, 0},
        {"refused", (double)run->refused.count, 0},
    };
    if (good) {
        summary_print(run->import->cli, statistics, sizeof statistics / sizeof *statistics);
    }
    import_report_refused(run->import, &run->refused);
}

void import_transfers(const struct import *import, struct table_file *file)
{
    struct transfers_import run = {.import = import};
    struct line_errors bad = {0};
    /* Ignore the lot column of a file from another system. The ledger may not know those lots. */
    if (!table_file_is_export(file)) {
        table_file_move(file, COLUMN_LOT, TABLE_NO_CELL);
    }
    import_report_columns(import, file, NULL);
    if (import_read_rows(import, file, take_row, &run, &bad)) {
        run_import(&run);
    } else {
        import_refuse_file(import, &bad);
    }
    for (uint32_t i = 0; i < run.ids.count; i++) {
        size_t count;
        hf_line *lines = lines_of(transfer_at(&run, i), &count);
        while (count > 0) {
            free((void *)lines[--count].sku);
        }
        buffer_free(&transfer_at(&run, i)->lines);
        struct buffer *lots = &transfer_at(&run, i)->lots;
        for (size_t k = 0; k < lots->len / sizeof(hf_named_lot); k++) {
            free((void *)((const hf_named_lot *)(const void *)lots->data)[k].lot);
        }
        buffer_free(lots);
    }
    id_table_free(&run.ids);
    buffer_free(&run.transfers);
    line_errors_free(&bad);
    line_errors_free(&run.refused);
}
