/* retirement.c - see retirement.h. */
#include "retirement.h"

#include <inttypes.h>

#include "cli/hint.h"

hf_verdict read_sku_levels(struct cli *cli, const char *sku, hf_v1_sum_stock_response **reply)
{
    const hf_v1_sum_stock_request sum = {.size = sizeof sum, .skus = &sku, .skus_count = 1};
    return CLI_CALL(cli, hf_v1_sum_stock(cli->client, &sum, nullptr, reply));
}

uint32_t find_active_warehouse(const hf_v1_stock_sum *levels, uint32_t excluded)
{
    for (size_t i = 0; i < levels->places_count; i++) {
        const hf_v1_stock *stock = levels->places[i]->stock;
        if (!stock->retired && stock->warehouse != excluded) {
            return stock->warehouse;
        }
    }
    return 0;
}

void check_retirement(struct subject *subject)
{
    const hf_command *command = &subject->request->command;
    if (command->kind != HF_RETIRE_SKU || command->warehouse != 0 || !subject_connect(subject)) {
        return;
    }
    hf_v1_sum_stock_response *reply;
    hf_verdict verdict = read_sku_levels(subject->connection, command->sku, &reply);
    uint32_t other = subject_accept(subject, verdict, reply->message)
                         ? find_active_warehouse(reply->sums[0], 1)
                         : 0;
    if (other != 0) {
        subject_object(
            subject,
            "%s would stay on sale in warehouse %" PRIu32 ". To retire it in one "
            "warehouse, name that with --warehouse. To retire it everywhere, run: %s",
            command->sku, other,
            hint_command("stock retire", HINT_OPERANDS(command->sku), "--all-warehouses"));
    }
    hf_free(reply);
}
