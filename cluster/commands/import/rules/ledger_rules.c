/*
 * ledger_rules.c - reads the ledger's settings and pending adjustments, which determine
 * how it treats an import. See ledger_rules.h.
 */
#include "ledger_rules.h"

#include <string.h>

#include "cli/setting_value.h"

/* Returns false after reporting a failed read. A denied read does not count as failed. */
static bool check_answered(struct cli *cli, hf_verdict verdict, const char *message)
{
    bool is_answered = verdict >= 0 || verdict == HF_DENIED;
    if (!is_answered) {
        cli_fail_call(cli, verdict, message, NULL);
    }
    return is_answered;
}

bool ledger_rules_read_settings(struct ledger_rules *rules, struct cli *cli)
{
    hf_settings *settings;
    hf_verdict verdict = CLI_CALL(cli, hf_get_settings(cli->client, NULL, &settings));
    if (verdict == HF_OK) {
        rules->largest_adjustment = setting_value(settings, "largest_adjustment");
        rules->larger_adjustments_wait = setting_value(settings, "larger_adjustments_wait") != 0;
        rules->keep_missing_marks = setting_value(settings, "keep_missing_marks") != 0;
    }
    bool is_answered = check_answered(cli, verdict, settings->message);
    hf_free(settings);
    return is_answered;
}

bool ledger_is_empty(struct cli *cli, bool counts_retired, bool *is_empty)
{
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.retired_too = counts_retired;
    hf_stock_list *page;
    hf_verdict verdict = CLI_CALL(cli, hf_find_stock(cli->client, &filter, 1, "", NULL, &page));
    *is_empty = verdict == HF_OK && page->count == 0 && page->next_page_token[0] == '\0';
    bool is_answered = check_answered(cli, verdict, page->message);
    hf_free(page);
    return is_answered;
}

bool pending_adjustments_visit(struct cli *cli, pending_visitor visit, void *user)
{
    hf_v1_list_waiting_adjustments_request list = {.size = sizeof list,
                                                   .page_size = LIMIT_PAGE_ROWS};
    hf_v1_list_waiting_adjustments_response *page = NULL;
    hf_verdict verdict;
    do {
        /* Keep the previous page until the call returns, because the page token points into it. */
        hf_v1_list_waiting_adjustments_response *previous = page;
        verdict = CLI_CALL(cli, hf_v1_list_waiting_adjustments(cli->client, &list, NULL, &page));
        hf_free(previous);
        for (size_t i = 0; verdict == HF_OK && i < page->count; i++) {
            visit(user, page->items[i]);
        }
        list.page_token = page->next_page_token;
    } while (verdict == HF_OK && list.page_token[0] != '\0');
    bool is_answered = check_answered(cli, verdict, page->message);
    hf_free(page);
    return is_answered;
}
