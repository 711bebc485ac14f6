/* abc_ranking.c - ranks SKUs by their sales, and divides them into the classes A, B and C. See
 * abc_ranking.h.
 *
 * The node supplies a ranking. If the user gives a file of unit costs, the SKUs are ranked again
 * here by value, which is the unit cost times the net units sold. */
#include "abc_ranking.h"

#include <inttypes.h>
#include <stdlib.h>

#include "output/readable.h"
#include "report_pages.h"

/* The limit on the total value. classify_by_value multiplies values by 100, which must not
 * overflow. */
#define MAX_TOTAL_VALUE (~(money)0 / 100)

const char *const abc_class_names[] = {"A", "B", "C", NULL};

/* The class boundaries, which are the same as in the node. A SKU is in class A if the SKUs ranked
 * above it make up less than 80% of the total. Otherwise it is in class B if they make up less than
 * 95%, and else in class C. */
static const unsigned percent_before_next_class[] = {[ABC_A] = 80, [ABC_B] = 95};

static enum abc_class class_named(const char *name)
{
    enum abc_class found = ABC_A;
    while (found < ABC_C && strcmp(name, abc_class_names[found]) != 0) {
        found++;
    }
    return found;
}

void abc_ranking_add(struct abc_ranking *ranking, struct abc_sku sku)
{
    if (ranking->count == ranking->capacity) {
        ranking->capacity = ranking->capacity == 0 ? 16 : ranking->capacity * 2;
        ranking->skus = memory_realloc(ranking->skus, ranking->capacity * sizeof *ranking->skus);
    }
    ranking->skus[ranking->count++] = sku;
}

static void add_row(struct abc_ranking *ranking, const hf_v1_report_row *row)
{
    abc_ranking_add(ranking, (struct abc_sku){.sku = memory_strdup(row->sku),
                                              .name = memory_strdup(row->name),
                                              .abc_class = class_named(row->abc_class),
                                              .net_sold = row->net_sold,
                                              .on_hand = row->on_hand,
                                              .has_stock_level = row->stock_levels > 0});
}

void abc_note_incomplete(struct cli *cli, int64_t until_ms)
{
    if (until_ms != 0) {
        char time[READABLE_BYTES];
        cli_note(cli, "history is retained only after %s, so earlier sales are left out",
                 readable_time(until_ms, time));
    }
}

static bool fetch_rows(struct abc_ranking *ranking, struct cli *cli, hf_v1_get_report_request query)
{
    struct pages pages = pages_of(cli, NULL);
    int64_t incomplete_until_ms = 0;
    query.kind = HF_V1_REPORT_KIND_ABC;
    query.abc_class = NULL;
    query.ascending = false;
    query.max_rows = LIMIT_REPORT_ROWS;
    while (pages_next(&pages)) {
        hf_v1_get_report_response *page;
        query.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_get_report(cli->client, &query, &cli->reading.options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            pages.more = false;
            continue;
        }
        for (size_t i = 0; i < page->count; i++) {
            add_row(ranking, page->items[i]);
        }
        incomplete_until_ms = page->incomplete_until_ms;
        ranking->since_ms = page->since_ms;
        ranking->until_ms = page->until_ms;
    }
    abc_note_incomplete(cli, incomplete_until_ms);
    return cli->exit_code == EXIT_CODE_DONE;
}

static bool set_values(struct abc_ranking *ranking, struct cli *cli, const struct cost_file *source)
{
    uint64_t without_cost = 0;
    for (size_t i = 0; i < ranking->count; i++) {
        struct abc_sku *sku = &ranking->skus[i];
        money cost = 1; /* without a file of costs, all units weigh the same */
        sku->has_cost = source->path == NULL || unit_costs_find(&source->costs, sku->sku, &cost);
        if (sku->net_sold > 0 && !sku->has_cost) {
            without_cost++;
        } else if (sku->net_sold > 0) {
            sku->value = cost * (uint64_t)sku->net_sold;
        }
        if (sku->value > MAX_TOTAL_VALUE - ranking->value) {
            return cli_fail(cli, EXIT_CODE_USAGE,
                            "the total is too large; check the quantities and costs");
        }
        ranking->value += sku->value;
    }
    if (without_cost > 0) {
        cli_note(cli, "%s has no cost for %" PRIu64 " sold %s; without a cost, a SKU is in class C",
                 source->path, without_cost, readable_plural(without_cost, "SKU", "SKUs"));
    }
    return true;
}

static int compare_by_value(const void *a, const void *b)
{
    const struct abc_sku *first = a;
    const struct abc_sku *second = b;
    if (first->value != second->value) {
        return first->value > second->value ? -1 : 1;
    }
    return strcmp(first->sku, second->sku);
}

static void classify_by_value(struct abc_ranking *ranking)
{
    if (ranking->count > 0) {
        qsort(ranking->skus, ranking->count, sizeof *ranking->skus, compare_by_value);
    }
    enum abc_class current = ABC_A;
    money above = 0; /* the total value of the SKUs ranked above this one */
    for (size_t i = 0; i < ranking->count; i++) {
        struct abc_sku *sku = &ranking->skus[i];
        /* SKUs of equal value share the higher class. */
        bool is_tied = i > 0 && sku->value == ranking->skus[i - 1].value;
        while (!is_tied && current < ABC_C &&
               100 * above >= percent_before_next_class[current] * ranking->value) {
            current++;
        }
        sku->abc_class = current;
        above += sku->value;
    }
}

bool abc_ranking_read(struct abc_ranking *ranking, struct cli *cli, hf_v1_get_report_request query,
                      const struct cost_file *source)
{
    return fetch_rows(ranking, cli, query) &&
           (source->path == NULL || abc_ranking_classify(ranking, cli, source));
}

bool abc_ranking_classify(struct abc_ranking *ranking, struct cli *cli,
                          const struct cost_file *source)
{
    if (!set_values(ranking, cli, source)) {
        return false;
    }
    classify_by_value(ranking);
    return true;
}

void abc_ranking_free(struct abc_ranking *ranking)
{
    for (size_t i = 0; i < ranking->count; i++) {
        free(ranking->skus[i].sku);
        free(ranking->skus[i].name);
    }
    free(ranking->skus);
    *ranking = (struct abc_ranking){0};
}
