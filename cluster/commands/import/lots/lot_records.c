/*
 * lot_records.c - creates and recalls the lots of a stock list, before its quantities are imported.
 * See lot_records.h.
 */
#include "lot_records.h"

#include "base/lot_names.h"
#include "commands/import/import_send.h"
#include "known_lots.h"

/* One kind of command, PutLot or BlockLot, sent for all lots that need it. */
struct pass {
    const struct import *import;
    const struct stock_list *list;
    hf_command_kind kind;
    struct buffer lots; /* the uint32_t numbers of the lots that need this command */
    struct line_errors refused;
    struct noted_rows applied;
};

static uint32_t lot_at(const struct pass *pass, size_t item)
{
    return ((const uint32_t *)(const void *)pass->lots.data)[item];
}

/* Builds the command for one lot. Returns the hash from which its request id is derived. */
static struct hash128 make_request(void *user, struct attempt attempt, hf_request *request)
{
    const struct pass *pass = user;
    hf_named_lot lot = lot_rows_name(&pass->list->lots, lot_at(pass, attempt.item));
    request->command = (hf_command){.kind = pass->kind, .sku = lot.sku, .reason = IMPORT_REASON};
    request->lot = lot.lot;
    if (pass->kind == HF_PUT_LOT) {
        request->expires = lot.expires;
        request->expires_at_ms = lot.expires_at_ms;
    }
    struct hash128 key = hash128_of_pair(bytes_of_string(lot.sku), bytes_of_string(lot.lot));
    const uint64_t parts[] = {pass->list->content.low, pass->list->content.high, pass->kind,
                              key.low, key.high};
    return hash128_of(bytes_of(parts, sizeof parts));
}

/* Records the result for one lot. Returns false to retry the command under a new request id. */
static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct pass *pass = user;
    uint64_t line = lot_rows_lot(&pass->list->lots, lot_at(pass, attempt.item))->line;
    if (is_replayed_refusal(attempt, result)) {
        return false;
    }
    if (result->verdict != HF_OK) {
        import_add_error(pass->import, &pass->refused, line, "the lot was refused: %s: %s",
                         hf_verdict_name(result->verdict), result->message);
    } else if (!result->replayed || result->attempts > 1) {
        noted_rows_add_line(&pass->applied, line);
    }
    return true;
}

static bool send_pass(struct pass *pass)
{
    const struct sending sending = {.cli = pass->import->cli,
                                    .count = pass->lots.len / sizeof(uint32_t),
                                    .what = pass->kind == HF_PUT_LOT ? "lots to create"
                                                                     : "lots to recall",
                                    .user = pass,
                                    .make = make_request,
                                    .handle_result = handle_result};
    if (pass->import->dry_run) {
        for (size_t i = 0; i < sending.count; i++) {
            noted_rows_add_line(&pass->applied,
                                lot_rows_lot(&pass->list->lots, lot_at(pass, i))->line);
        }
        return true;
    }
    bool good = (sending.count == 0 || sending_run(&sending)) && pass->refused.count == 0;
    import_report_refused(pass->import, &pass->refused);
    line_errors_free(&pass->refused);
    if (!good) {
        cli_note(sending.cli, "no quantities were imported, because their lots must come first");
    }
    return good;
}

static bool recalls_sku(const struct lot_rows *lots, const char *sku)
{
    uint32_t found;
    return id_table_find(&lots->recalled_skus, bytes_of_string(sku), &found);
}

/* Importing a lot's quantity creates the lot, but does not recall it. That is refused if its name
 * resembles a recalled lot's, so an export's lots are created before their SKU's recalls. */
bool lot_is_created_first(const struct lot_rows *lots, const char *sku, const struct file_lot *lot)
{
    return !lot->is_in_group || lot->is_recalled || (lot->is_exported && recalls_sku(lots, sku));
}

static bool may_need_command(const struct lot_rows *lots, uint32_t number)
{
    return lot_is_created_first(lots, lot_rows_name(lots, number).sku, lot_rows_lot(lots, number));
}

static bool needs_recall(const struct file_lot *lot, const struct known_lot *known)
{
    return lot->is_recalled && !known->is_recalled && !(known->exists && lot->has_unedited_recall);
}

bool lot_records_read_known(struct cli *cli, const struct lot_rows *lots)
{
    struct buffer numbers = {};
    for (uint32_t i = 0; i < lot_rows_count(lots); i++) {
        if (may_need_command(lots, i)) {
            buffer_append(&numbers, &i, sizeof i);
        }
    }
    bool is_read = known_lots_read(cli, lots, &numbers);
    buffer_free(&numbers);
    return is_read;
}

const char *find_planned_recall(const struct lot_rows *lots, const hf_named_lot *similar)
{
    uint32_t count = recalls_sku(lots, similar->sku) ? lot_rows_count(lots) : 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct file_lot *lot = lot_rows_lot(lots, i);
        if (!needs_recall(lot, &lot->known)) {
            continue;
        }
        const hf_named_lot name = lot_rows_name(lots, i);
        if (strcmp(name.sku, similar->sku) == 0 &&
            lot_names_resemble(bytes_of_string(name.lot), bytes_of_string(similar->lot))) {
            return name.lot;
        }
    }
    return nullptr;
}

/* Compares one lot with the ledger. Adds the lot to `put` if it must be created, to `block` if it
 * must be recalled, and to `date_conflicts` if the ledger has a different expiry date. */
static void plan_lot(uint32_t number, struct pass *put, struct pass *block,
                     struct noted_rows *date_conflicts)
{
    const struct file_lot *lot = lot_rows_lot(&put->list->lots, number);
    const struct known_lot *known = &lot->known;
    hf_named_lot name = lot_rows_name(&put->list->lots, number);
    if (!known->exists) {
        buffer_append(&put->lots, &number, sizeof number);
    } else if (name.expires != NULL && strcmp(name.expires, known->expires) != 0) {
        noted_rows_add_line(date_conflicts, lot->line);
    }
    if (needs_recall(lot, known)) {
        buffer_append(&block->lots, &number, sizeof number);
    }
}

bool import_lot_records(const struct import *import, const struct stock_list *list)
{
    struct pass put = {.import = import, .list = list, .kind = HF_PUT_LOT};
    struct pass block = {.import = import, .list = list, .kind = HF_BLOCK_LOT};
    struct noted_rows date_conflicts = {0};
    bool good = lot_records_read_known(import->cli, &list->lots);
    for (uint32_t i = 0; good && i < lot_rows_count(&list->lots); i++) {
        if (may_need_command(&list->lots, i)) {
            plan_lot(i, &put, &block, &date_conflicts);
        }
    }
    good = good && send_pass(&put) && send_pass(&block);
    noted_rows_report(&date_conflicts, import,
                      "warning: the lot has another date in the ledger; to change it, run: "
                      "holdfast lot put");
    noted_rows_report(&block.applied, import,
                      import->dry_run ? "the lot would be recalled in all warehouses"
                                      : "the lot was recalled in all warehouses; undo does not "
                                        "lift that");
    buffer_free(&put.lots);
    buffer_free(&block.lots);
    return good;
}
