/*
 * counted_marks.c - see counted_marks.h.
 */
#include "counted_marks.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "cli/hint.h"
#include "cli/level_reads.h"
#include "cli/pages.h"
#include "unverified.h"

static int64_t within(int64_t value, int64_t maximum)
{
    value = value < maximum ? value : maximum;
    return value > 0 ? value : 0;
}

static bool is_read(struct cli *cli, hf_verdict verdict)
{
    if (verdict < 0) {
        cli_note(cli,
                 "warning: cannot check for damaged or inspection units (%s); see holdfast stock "
                 "list",
                 hf_verdict_name(verdict));
    }
    return verdict == HF_OK;
}

static bool accept_page(struct cli *cli, struct pages *pages, hf_verdict verdict, void *page)
{
    (void)is_read(cli, verdict);
    return pages_accept(pages, verdict, page);
}

/* A stock level with lots and marks, which was counted by lot. */
struct marked_level {
    const hf_v1_stock *stock;
    int64_t without_lot;
    int64_t quarantined; /* units that were marked with QUARANTINE_REASON, and not yet released */
};

/* The SKUs that are unverified in the count's warehouse. They are read when first needed. */
struct unverified_skus {
    bool is_read;
    bool has_failed;
    struct id_table skus;
};

static void add_unverified(void *skus, const hf_v1_unverified_stock *level)
{
    id_table_add(skus, bytes_of_string(level->sku));
}

static bool may_be_unverified(struct cli *cli, struct unverified_skus *list,
                              const hf_v1_stock *stock)
{
    const hf_v1_list_unverified_stock_request query = {.size = sizeof query,
                                                       .warehouse = stock->warehouse};
    uint32_t number;
    if (!list->is_read) {
        list->is_read = true;
        list->has_failed = visit_unverified(cli, query, add_unverified, &list->skus) != HF_OK;
    }
    return list->has_failed || id_table_find(&list->skus, bytes_of_string(stock->sku), &number);
}

static void read_marks_without_lot(struct cli *cli, struct marked_level *levels, size_t count)
{
    struct level_read read = {.cli = cli};
    for (size_t i = 0; i < count; i++) {
        const hf_v1_stock *stock = levels[i].stock;
        stock_keys_add(&read.levels, bytes_of_string(stock->sku), stock->warehouse);
    }
    (void)is_read(cli, level_read_lots(&read));
    for (size_t i = 0; i < count; i++) {
        const struct level_lot_rows lots = level_read_lots_of(&read, levels[i].stock);
        levels[i].without_lot = levels[i].stock->damaged + levels[i].stock->inspection;
        for (size_t k = 0; k < lots.count; k++) {
            levels[i].without_lot -= lots.items[k]->marked;
        }
    }
    level_read_free(&read);
}

static void add_quarantine(void *by_number, uint32_t number, const hf_v1_history_row *row)
{
    int64_t *units = &((struct marked_level **)by_number)[number]->quarantined;
    *units += strcmp(row->reason, QUARANTINE_REASON) == 0 ? row->inspection_change : 0;
    *units = within(*units, row->inspection_after);
}

static void read_quarantines(struct cli *cli, struct marked_level *levels, size_t count)
{
    struct level_read read = {.cli = cli};
    struct marked_level *by_number[LIMIT_PAGE_ROWS];
    for (size_t i = 0; i < count; i++) {
        const hf_v1_stock *stock = levels[i].stock;
        if (levels[i].without_lot > 0 && stock->inspection > 0) {
            by_number[stock_keys_add(&read.levels, bytes_of_string(stock->sku), stock->warehouse)] =
                &levels[i];
        }
    }
    (void)is_read(cli, level_read_history(&read, 0, 0, add_quarantine, (void *)by_number));
    level_read_free(&read);
}

/* --force lets the command name no lot. */
static void note_command(struct cli *cli, const hf_v1_stock *stock, int64_t units,
                         const char *condition, const char *reason)
{
    char quantity[24];
    snprintf(quantity, sizeof quantity, "%" PRId64, units);
    if (units > 0) {
        cli_note(cli, "  %s",
                 hint_command("stock mark", HINT_OPERANDS(stock->sku, quantity),
                              "--warehouse %" PRIu32 " --from %s --as sellable --reason %s --force",
                              stock->warehouse, condition, reason));
    }
}

static void note_level(struct cli *cli, struct unverified_skus *unverified,
                       const struct marked_level *level)
{
    const hf_v1_stock *stock = level->stock;
    int64_t units = level->without_lot;
    int64_t quarantined = level->quarantined;
    if (quarantined > 0 && may_be_unverified(cli, unverified, stock)) {
        cli_note(cli,
                 "warning: keep the quarantine of %s, because it may still have recalled units "
                 "under another lot or none. Count it again, and give the lot of every unit",
                 stock->sku);
    } else if (quarantined > 0) {
        cli_note(cli,
                 "%s was marked for inspection in a recall, and is now counted by lot. To lift the "
                 "marks:",
                 stock->sku);
        note_command(cli, stock, quarantined, "inspection", QUARANTINE_REASON);
    }
    units -= quarantined;
    if (units > 0) {
        int64_t damaged = within(units, stock->damaged);
        cli_note(cli,
                 "warning: %" PRId64 " of %s %s still marked as damaged or in inspection, without "
                 "a lot. If the count found no such units, clear the marks:",
                 units, stock->sku, units == 1 ? "is" : "are");
        note_command(cli, stock, damaged, "damaged", "COUNT");
        note_command(cli, stock, units - damaged, "inspection", "COUNT");
    }
}

static uint32_t warehouse_of(struct cli *cli, const char *count_id)
{
    hf_count_list *count;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, count_id, NULL, &count));
    uint32_t warehouse = is_read(cli, verdict) ? count->items[0].warehouse : 0;
    hf_free(count);
    return warehouse;
}

static void note_lines(struct cli *cli, const char *count_id, struct unverified_skus *unverified,
                       const hf_v1_list_count_lines_response *page)
{
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    hf_v1_batch_get_stock_request query = {.size = sizeof query, .keys = keys};
    for (size_t i = 0; i < page->count && i < LIMIT_PAGE_ROWS; i++) {
        if (page->items[i]->by_lot && page->items[i]->posted) {
            keys[query.keys_count++].sku = page->items[i]->sku;
        }
    }
    uint32_t warehouse = query.keys_count > 0 ? warehouse_of(cli, count_id) : 0;
    if (warehouse == 0) {
        return;
    }
    for (size_t i = 0; i < query.keys_count; i++) {
        keys[i].warehouse = warehouse;
    }
    hf_v1_batch_get_stock_response *levels;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_batch_get_stock(cli->client, &query, NULL, &levels));
    size_t count = is_read(cli, verdict) ? levels->stocks_count : 0;
    struct marked_level marked[LIMIT_PAGE_ROWS];
    size_t marked_count = 0;
    for (size_t i = 0; i < count && i < LIMIT_PAGE_ROWS; i++) {
        const hf_v1_stock *stock = levels->stocks[i]->stock;
        if (stock != NULL && stock->has_lots && stock->damaged + stock->inspection > 0) {
            marked[marked_count++] = (struct marked_level){.stock = stock};
        }
    }
    read_marks_without_lot(cli, marked, marked_count);
    read_quarantines(cli, marked, marked_count);
    for (size_t i = 0; i < marked_count; i++) {
        note_level(cli, unverified, &marked[i]);
    }
    hf_free(levels);
}

void note_counted_marks(struct cli *cli, const char *count_id)
{
    struct unverified_skus unverified = {};
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_count_lines_request query = {.size = sizeof query,
                                                      .count_id = count_id,
                                                      .page_size = LIMIT_PAGE_ROWS,
                                                      .page_token = pages.token};
        hf_v1_list_count_lines_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_count_lines(cli->client, &query, NULL, &page));
        if (accept_page(cli, &pages, verdict, page)) {
            note_lines(cli, count_id, &unverified, page);
        }
    }
    id_table_free(&unverified.skus);
}
