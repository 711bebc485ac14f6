/*
 * stock_common.c - operand checks and error messages that the `holdfast stock` commands share.
 */
#include "stock_common.h"

#include "base/limits.h"
#include "output/table.h"
#include "warehouse.h"

bool check_skus(struct cli *cli)
{
    struct error error;
    for (int i = 0; i < cli->arguments.operand_count; i++) {
        if (!check_id("the SKU", bytes_of_string(cli->arguments.operands[i]), &error)) {
            return cli_usage_error(cli, error.text);
        }
    }
    return true;
}

bool take_quantity(struct cli *cli, int operand, int64_t min, int64_t *quantity)
{
    struct error error;
    return parse_number("the quantity", cli->arguments.operands[operand], min, LIMIT_QUANTITY,
                        quantity, &error) ||
           cli_usage_error(cli, error.text);
}

void fail_missing_stock(struct cli *cli, const char *sku, hf_verdict verdict)
{
    struct buffer text = {0};
    append_name(&text, bytes_of_string(sku));
    buffer_printf(&text, ": %s: %s", hf_verdict_name(verdict), hf_verdict_text(verdict));
    if (sku_has_warehouse_suffix(sku)) {
        warehouse_append_hint(&text, sku);
    } else {
        buffer_printf(&text,
                      "; to search all warehouses, run: holdfast stock get SKU --all-warehouses");
    }
    cli_fail(cli, EXIT_CODE_REFUSED, "%.*s", (int)text.len, (const char *)text.data);
    buffer_free(&text);
}
