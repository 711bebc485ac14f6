/* recalled_lots.c - see recalled_lots.h. */
#include "recalled_lots.h"

#include "base/lot_names.h"
#include "cli/hint.h"
#include "cli/kept_text.h"
#include "cli/pages.h"
#include "cli/previous_release.h"

const char *find_recalled_lookalike(struct cli *cli, const char *sku, const char *lot,
                                    hf_verdict *verdict, struct error *error)
{
    hf_v1_list_lots_request filter = {
        .size = sizeof filter, .sku = sku, .recalled_only = true, .page_size = LIMIT_PAGE_ROWS};
    const struct bytes wanted = bytes_of_string(lot);
    const char *lookalike = NULL;
    bool is_recalled = false;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_list_lots_response *page;
        filter.page_token = pages.token;
        *verdict = CLI_CALL(cli, hf_v1_list_lots(cli->client, &filter, NULL, &page));
        error_set(error, "%s", page->message);
        bool is_read = pages_accept(&pages, *verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const char *name = page->items[i]->lot;
            is_recalled = is_recalled || strcmp(name, lot) == 0;
            /* The previous rules accept an existing lot that differs in leading zeros. */
            if (lookalike == NULL && lot_names_resemble(bytes_of_string(name), wanted) &&
                (lot_names_match(bytes_of_string(name), wanted) ||
                 !ledger_has_previous_rules(cli))) {
                lookalike = kept_text(name);
            }
        }
    }
    return is_recalled ? NULL : lookalike;
}

static bool is_observation(hf_command_kind kind)
{
    return kind == HF_SET_STOCK || kind == HF_SUBMIT_COUNT;
}

bool is_checked_for_recalled_lots(hf_command_kind kind)
{
    return is_observation(kind) || kind == HF_ADJUST_STOCK || kind == HF_RECEIVE_TRANSFER ||
           kind == HF_RETURN_ORDER;
}

/* Returns 0 if the count is unknown. */
static uint32_t observed_warehouse(struct subject *subject)
{
    struct cli *cli = subject->connection;
    const hf_request *request = subject->request;
    if (request->command.kind == HF_SET_STOCK) {
        return request->command.warehouse != 0 ? request->command.warehouse : 1;
    }
    hf_count_list *list;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, request->count_id, NULL, &list));
    uint32_t warehouse =
        subject_accept(subject, verdict, list->message) ? list->items[0].warehouse : 0;
    hf_free(list);
    return warehouse;
}

/* Returns true if an observation states more units of the lot than the stock level has. */
static bool finds_more(struct subject *subject, const hf_named_lot *named)
{
    struct cli *cli = subject->connection;
    const hf_v1_list_lot_stock_request filter = {.size = sizeof filter,
                                                 .sku = named->sku,
                                                 .warehouse = observed_warehouse(subject),
                                                 .lot = named->lot};
    if (filter.warehouse == 0) {
        return !subject->has_failed && named->quantity > 0;
    }
    hf_v1_list_lot_stock_response *page;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &filter, NULL, &page));
    bool has_row = subject_accept(subject, verdict, page->message) && page->count > 0;
    bool is_more = named->quantity > (has_row ? page->items[0]->quantity : 0);
    hf_free(page);
    return is_more;
}

/* Returns false if a lookup has failed, so that the next would fail too. */
static bool check_lot(struct subject *subject, const hf_named_lot *lot, bool is_named)
{
    hf_verdict verdict = HF_OK;
    struct error error = {0};
    if (subject->has_failed) {
        return false;
    }
    const char *recalled =
        find_recalled_lookalike(subject->connection, lot->sku, lot->lot, &verdict, &error);
    subject_accept(subject, verdict, error.text);
    if (verdict >= 0 && recalled != NULL &&
        (!is_observation(subject->request->command.kind) || finds_more(subject, lot))) {
        subject_object(
            subject,
            "lot %s of %s resembles the recalled lot %s, but its units would go on sale. "
            "If it is another lot, add --yes. If they are the same, %s%s",
            lot->lot, lot->sku, recalled, is_named ? "use the recalled lot's name" : "first run: ",
            is_named ? "" : hint_command("lot block", HINT_OPERANDS(lot->sku, lot->lot), NULL));
    }
    return verdict >= 0;
}

/* Returns the SKU of a command without lines. The ledger refuses a lot without a SKU unless there
 * is only one line. */
static const char *only_sku(struct subject *subject)
{
    const hf_request *earlier = find_earlier_change(subject->cli->collector, subject->request);
    if (earlier != NULL && earlier->command.line_count > 0) {
        return earlier->command.lines[0].sku;
    }
    if (subject->request->command.kind == HF_RECEIVE_TRANSFER) {
        const hf_v1_transfer_on_its_way *transfer = subject_transfer(subject);
        return transfer != NULL && transfer->lines_count > 0 ? transfer->lines[0]->sku : NULL;
    }
    const hf_v1_order *order = subject_order(subject);
    for (size_t i = 0; order != NULL && i < order->lines_count; i++) {
        if (request_affected_units(subject->request, order, order->lines[i]) > 0) {
            return order->lines[i]->sku;
        }
    }
    return NULL;
}

/* Returns true if the command moves units of the SKU without naming their lots. */
static bool assumes_lots(const hf_request *request, const char *sku)
{
    bool is_moved = request->command.line_count == 0;
    for (size_t i = 0; i < request->command.line_count; i++) {
        is_moved = is_moved || strcmp(request->command.lines[i].sku, sku) == 0;
    }
    for (size_t i = 0; i < request->lots_count; i++) {
        if (request->lots[i].sku == NULL || strcmp(request->lots[i].sku, sku) == 0) {
            return false;
        }
    }
    return is_moved;
}

static bool check_shipped_lots(struct subject *subject, const char *sku,
                               const hf_v1_lot_units *const *lots, size_t count)
{
    bool is_read = true;
    if (count == 0 || !assumes_lots(subject->request, sku)) {
        return true;
    }
    for (size_t i = 0; is_read && i < count; i++) {
        is_read = check_lot(subject, &(hf_named_lot){.sku = sku, .lot = lots[i]->lot}, false);
    }
    return is_read;
}

/* Units that arrive without a named lot get the lots that they were shipped with. */
static void check_assumed_lots(struct subject *subject)
{
    hf_command_kind kind = subject->request->command.kind;
    const hf_v1_order *order = kind == HF_RETURN_ORDER ? subject_order(subject) : NULL;
    const hf_v1_transfer_on_its_way *transfer =
        kind == HF_RECEIVE_TRANSFER ? subject_transfer(subject) : NULL;
    bool is_read = true;
    for (size_t i = 0; order != NULL && is_read && i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        is_read = line->deducted == line->returned ||
                  check_shipped_lots(subject, line->sku, line->lots, line->lots_count);
    }
    for (size_t i = 0; transfer != NULL && is_read && i < transfer->progress_count; i++) {
        const hf_v1_transfer_progress *line = transfer->progress[i];
        is_read = line->shipped == line->received ||
                  check_shipped_lots(subject, line->sku, line->lots, line->lots_count);
    }
}

void check_recalled_lots(struct subject *subject)
{
    const hf_request *request = subject->request;
    hf_command_kind kind = request->command.kind;
    bool stays_off_sale = request->discard || request->condition > HF_V1_CONDITION_SELLABLE ||
                          (kind == HF_ADJUST_STOCK && request->command.quantity < 0);
    bool may_have_lots =
        request->lots_count > 0 || kind == HF_RECEIVE_TRANSFER || kind == HF_RETURN_ORDER;
    if (!is_checked_for_recalled_lots(kind) || stays_off_sale || !may_have_lots ||
        !subject_connect(subject) || !ledger_has_previous_rules(subject->connection)) {
        return;
    }
    for (size_t i = 0; i < request->lots_count; i++) {
        hf_named_lot named = request->lots[i];
        named.sku = named.sku != NULL ? named.sku : only_sku(subject);
        if (named.sku != NULL && !check_lot(subject, &named, true)) {
            return;
        }
    }
    check_assumed_lots(subject);
}
