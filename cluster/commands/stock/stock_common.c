/*
 * stock_common.c - see stock_common.h.
 */
#include "stock_common.h"

#include <string.h>

#include "base/limits.h"
#include "output/table.h"
#include "warehouse.h"

bool check_skus(struct verb *verb)
{
    struct error error;
    for (int i = 0; i < verb->arguments.operand_count; i++) {
        if (!check_id("the SKU", bytes_of_string(verb->arguments.operands[i]), &error)) {
            return verb_misused(verb, error.text);
        }
    }
    return true;
}

bool take_quantity(struct verb *verb, int operand, int64_t min, int64_t *quantity)
{
    struct error error;
    return parse_number("the quantity", verb->arguments.operands[operand], min, LIMIT_QUANTITY,
                        quantity, &error) ||
           verb_misused(verb, error.text);
}

bool take_net_of(struct verb *verb, const char *text, bool *confirmed, bool *unsellable)
{
    for (const char *at = text; at != NULL; at = strchr(at, ',')) {
        at += *at == ',';
        struct bytes word = bytes_of(at, strcspn(at, ","));
        if (bytes_equal(word, BYTES_LITERAL("confirmed"))) {
            *confirmed = true;
        } else if (bytes_equal(word, BYTES_LITERAL("unsellable"))) {
            *unsellable = true;
        } else {
            return verb_misused(verb,
                                "--net-of must be confirmed, unsellable, or both with a comma");
        }
    }
    return true;
}

void fail_missing_stock(struct verb *verb, const char *sku, hf_verdict verdict)
{
    struct buffer text = {0};
    append_name(&text, bytes_of_string(sku));
    buffer_printf(&text, ": %s: %s", hf_verdict_name(verdict), hf_verdict_text(verdict));
    if (warehouse_seems_named(sku)) {
        warehouse_append_hint(&text, sku);
    } else {
        buffer_printf(&text,
                      "; to search all warehouses, run: holdfast stock get SKU --all-warehouses");
    }
    verb_fail(verb, EXIT_CODE_REFUSED, "%.*s", (int)text.len, (const char *)text.data);
    buffer_free(&text);
}
