/* warehouse_sales.c - see warehouse_sales.h. */
#include "warehouse_sales.h"

#include "cli/pages.h"
#include "files/stock_keys.h"

static struct abc_ranking *ranking_at(const struct warehouse_sales *sales, uint32_t number)
{
    return (struct abc_ranking *)(void *)sales->rankings.data + number;
}

struct abc_ranking *warehouse_sales_of(struct warehouse_sales *sales, uint32_t warehouse)
{
    uint32_t next_number = sales->warehouses.count;
    uint32_t number = stock_keys_add(&sales->warehouses, bytes_of_string(""), warehouse);
    if (number == next_number) {
        buffer_append(&sales->rankings, &(struct abc_ranking){0}, sizeof(struct abc_ranking));
    }
    return ranking_at(sales, number);
}

static void add_level(struct warehouse_sales *sales, const hf_v1_stock_movements *level)
{
    int64_t net_sold = 0;
    for (size_t i = 0; i < level->kinds_count; i++) {
        const hf_v1_kind_sum *sum = level->kinds[i];
        if (sum->op == HF_OP_DEDUCT) {
            net_sold += sum->units;
        } else if (sum->op == HF_OP_RETURN) {
            net_sold -= sum->units;
        }
    }
    if (net_sold > 0) {
        abc_ranking_add(warehouse_sales_of(sales, level->warehouse),
                        (struct abc_sku){.sku = memory_strdup(level->sku), .net_sold = net_sold});
    }
}

/* Requests a small report, so that the node chooses the period as it does for `report abc`. */
static bool read_period(struct cli *cli, hf_v1_get_report_request query, hf_stock_key level,
                        hf_v1_sum_history_request *sums)
{
    hf_v1_get_report_response *report;
    query.kind = HF_V1_REPORT_KIND_ABC;
    query.sku_prefix = level.sku;
    query.warehouse = level.warehouse;
    query.max_rows = 1;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_report(cli->client, &query, &cli->reading.options, &report));
    bool is_read = reply_accept(cli, verdict, report) && verdict == HF_OK;
    if (is_read) {
        sums->since_ms = report->since_ms;
        sums->until_ms = report->until_ms;
        abc_note_incomplete(cli, report->incomplete_until_ms);
    }
    hf_free(report);
    return is_read;
}

bool warehouse_sales_read(struct warehouse_sales *sales, struct cli *cli,
                          hf_v1_get_report_request query, hf_stock_key any_level)
{
    hf_v1_sum_history_request sums = {
        .size = sizeof sums, .warehouse = query.warehouse, .page_size = LIMIT_PAGE_ROWS};
    if (!read_period(cli, query, any_level, &sums)) {
        return false;
    }
    struct pages pages = pages_of(cli, NULL);
    while (pages_next(&pages)) {
        hf_v1_sum_history_response *page;
        sums.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_sum_history(cli->client, &sums, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            add_level(sales, page->items[i]);
        }
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

void warehouse_sales_free(struct warehouse_sales *sales)
{
    for (uint32_t i = 0; i < sales->warehouses.count; i++) {
        abc_ranking_free(ranking_at(sales, i));
    }
    id_table_free(&sales->warehouses);
    buffer_free(&sales->rankings);
}
