/*
 * stock_levels.c - the rows of a stock list as stock levels: their names in messages, and their
 * state in the ledger. See stock_list.h.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "output/table.h"
#include "stock_list.h"

void stock_list_complain(const struct stock_list *list, const struct import *import,
                         struct complaints *complaints, size_t row, const char *format, ...)
{
    hf_stock_key key = stock_list_key(list, row);
    struct buffer name = {0};
    struct error rest;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(rest.text, sizeof rest.text, format, arguments);
    va_end(arguments);
    append_name(&name, bytes_of_string(key.sku));
    if (key.warehouse != 1) {
        buffer_printf(&name, " in warehouse %" PRIu32, key.warehouse);
    }
    import_complain(import, complaints, list->rows[row].line, "%.*s %s", (int)name.len,
                    (const char *)name.data, rest.text);
    buffer_free(&name);
}

bool stock_list_look_up(const struct stock_list *list, struct verb *verb, const bool *wanted,
                        level_visitor visit, void *user)
{
    hf_stock_key *keys = memory_alloc(LIMIT_QUERY_ITEMS * sizeof *keys);
    bool good = true;
    for (size_t first = 0; good && first < stock_list_count(list); first += LIMIT_QUERY_ITEMS) {
        size_t count = 0;
        bool is_wanted = wanted == NULL;
        for (; count < LIMIT_QUERY_ITEMS && first + count < stock_list_count(list); count++) {
            keys[count] = stock_list_key(list, first + count);
            is_wanted = is_wanted || wanted[first + count];
        }
        if (!is_wanted) {
            continue;
        }
        hf_stock_list *levels;
        hf_verdict verdict =
            VERB_CALL(verb, hf_get_stocks(verb->client, keys, count, NULL, &levels));
        if (verdict != HF_OK) {
            verb_fail_unanswered(verb, verdict, levels->message, NULL);
        }
        good = verdict == HF_OK && visit(user, first, levels);
        hf_free(levels);
    }
    free(keys);
    return good;
}
