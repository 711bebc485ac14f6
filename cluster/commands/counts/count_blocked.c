/* count_blocked.c - see count_blocked.h. */
#include "count_blocked.h"

#include "base/limits.h"
#include "commands/import/stock_file/unsellable.h"

void count_blocked_describe(const struct count_list *list, struct error *text,
                            struct remedies *remedies)
{
    struct bytes heading = bytes_of_string(list->blocked_heading);
    remedies_add(remedies, "by-lot", nullptr);
    remedies_add_item(remedies, "ignore", nullptr, heading);
    error_set(text,
              "has units that the column \"%s\" shows as part of a recalled or expired lot, and "
              "that would go on sale; to keep them in their lot, use --by-lot; to sell them, use "
              "--ignore %s",
              list->blocked_heading, remedy_word(heading).text);
}

/* Returns false after reporting a failed call. */
static bool check_rows(const struct count_list *list, const struct import *import,
                       const struct count_row *const *rows, const hf_stock_key *keys, size_t count,
                       struct line_errors *errors)
{
    struct cli *cli = import->cli;
    const hf_v1_batch_get_stock_request get = {
        .size = sizeof get, .keys = keys, .keys_count = count};
    hf_v1_batch_get_stock_response *reply;
    struct error text;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_batch_get_stock(cli->client, &get, nullptr, &reply));
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, reply->message, nullptr);
    }
    count_blocked_describe(list, &text, nullptr);
    for (size_t i = 0; verdict == HF_OK && i < count && i < reply->stocks_count; i++) {
        const hf_v1_stock *stock = reply->stocks[i]->stock;
        if (stock != nullptr &&
            rows[i]->blocked > unsellable_withheld(stock, UNSELLABLE_BLOCKED_LOT)) {
            import_add_error(import, errors, rows[i]->line, "\"%s\" %s", keys[i].sku, text.text);
        }
    }
    hf_free(reply);
    return verdict == HF_OK;
}

bool count_blocked_check(const struct count_list *list, const struct import *import,
                         uint32_t warehouse)
{
    const struct count_row *rows[LIMIT_PAGE_ROWS];
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    struct line_errors errors = {};
    size_t count = 0;
    bool is_read = true;
    for (size_t i = 0; is_read && i < list->row_count; i++) {
        const struct count_row *row = &list->rows[i];
        if (row->blocked > 0) {
            rows[count] = row;
            keys[count++] = (hf_stock_key){id_table_text(&list->skus, row->sku), warehouse};
        }
        if (count == LIMIT_PAGE_ROWS || (count > 0 && i + 1 == list->row_count)) {
            is_read = check_rows(list, import, rows, keys, count, &errors);
            count = 0;
        }
    }
    bool is_safe = errors.count == 0;
    if (is_read && !is_safe) {
        import_refuse_file(import, &errors);
    }
    line_errors_free(&errors);
    return is_read && is_safe;
}
