/* unknown_names.c - see unknown_names.h. */
#include "unknown_names.h"

#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdio.h>

#include "cli/pages.h"
#include "commands/export/export.h"

/* A filtered list can have many empty pages. A search gives up after this many. */
#define MAX_PAGES 100

enum presence { PRESENT, ABSENT, UNDECIDED };

/* What to search for. Each list uses the members that it can filter by. */
struct search {
    hf_client *client;
    hf_call_options options;
    const char *token;
    const char *sku;
    const char *sku_prefix;
    const char *lot;
    const char *channel;
    uint32_t warehouse;
};

/* Fetches one page, and sets *is_found if it has a match. */
typedef hf_verdict (*page_search)(const struct search *search, void **page, bool *is_found);

#define PAGE_OF(search) .page_size = LIMIT_PAGE_ROWS, .page_token = (search)->token

static hf_verdict in_stock(const struct search *search, void **page, bool *is_found)
{
    const hf_v1_list_stock_request list = {.size = sizeof list,
                                           PAGE_OF(search),
                                           .sku_prefix = search->sku != NULL ? search->sku
                                                                             : search->sku_prefix,
                                           .warehouse = search->warehouse,
                                           .retired_too = true};
    hf_v1_list_stock_response *reply;
    hf_verdict verdict = hf_v1_list_stock(search->client, &list, &search->options, &reply);
    for (size_t i = 0; i < reply->count && !*is_found; i++) {
        *is_found = search->sku == NULL || strcmp(reply->items[i]->sku, search->sku) == 0;
    }
    *page = reply;
    return verdict;
}

static hf_verdict in_items(const struct search *search, void **page, bool *is_found)
{
    const hf_v1_search_items_request list = {
        .size = sizeof list,
        PAGE_OF(search),
        .sku_prefix = search->sku != NULL ? search->sku : search->sku_prefix};
    hf_v1_search_items_response *reply;
    hf_verdict verdict = hf_v1_search_items(search->client, &list, &search->options, &reply);
    for (size_t i = 0; i < reply->count && !*is_found; i++) {
        *is_found = search->sku == NULL || strcmp(reply->items[i]->sku, search->sku) == 0;
    }
    *page = reply;
    return verdict;
}

static hf_verdict in_lots(const struct search *search, void **page, bool *is_found)
{
    const hf_v1_list_lots_request list = {.size = sizeof list,
                                          PAGE_OF(search),
                                          .sku = search->sku,
                                          .sku_prefix = search->sku_prefix,
                                          .lot = search->lot};
    hf_v1_list_lots_response *reply;
    hf_verdict verdict = hf_v1_list_lots(search->client, &list, &search->options, &reply);
    *is_found = reply->count > 0;
    *page = reply;
    return verdict;
}

static hf_verdict in_warehouses(const struct search *search, void **page, bool *is_found)
{
    const hf_v1_list_warehouses_request list = {.size = sizeof list, PAGE_OF(search)};
    hf_v1_list_warehouses_response *reply;
    hf_verdict verdict = hf_v1_list_warehouses(search->client, &list, &search->options, &reply);
    for (size_t i = 0; i < reply->count && !*is_found; i++) {
        *is_found = reply->items[i]->warehouse == search->warehouse;
    }
    *page = reply;
    return verdict;
}

static hf_verdict in_quotas(const struct search *search, void **page, bool *is_found)
{
    const hf_v1_list_quotas_request list = {
        .size = sizeof list, PAGE_OF(search), .channel = search->channel};
    hf_v1_list_quotas_response *reply;
    hf_verdict verdict = hf_v1_list_quotas(search->client, &list, &search->options, &reply);
    *is_found = reply->count > 0;
    *page = reply;
    return verdict;
}

static enum presence find(struct cli *cli, page_search in_list, struct search search)
{
    hf_verdict verdict = HF_OK;
    bool is_found = false;
    size_t page_count = 0;
    search.client = cli->client;
    search.options = cli->reading.options;
    /* A report's timeout of several minutes is too long to wait for a warning. */
    search.options.timeout_ms = cli->timeout_ms > DEFAULT_DEADLINE_MS ? DEFAULT_DEADLINE_MS : 0;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        void *page;
        search.token = pages.token;
        verdict = CLI_CALL(cli, in_list(&search, &page, &is_found));
        pages_accept(&pages, verdict, page);
        pages.more = pages.more && !is_found && ++page_count < MAX_PAGES;
    }
    if (is_found) {
        return PRESENT;
    }
    return verdict == HF_OK && page_count < MAX_PAGES ? ABSENT : UNDECIDED;
}

/* ---- the names ---- */

/* Returns the operand that the usage line calls `name` or [`name`], or NULL. */
static const char *operand_named(const struct cli *cli, const char *name)
{
    const char *word = cli->syntax->operands;
    for (int i = 0; i < cli->arguments.operand_count; i++) {
        word += strspn(word, "[ ");
        if (bytes_equal(bytes_of(word, strcspn(word, "] ")), bytes_of_string(name))) {
            return cli->arguments.operands[i];
        }
        word += strcspn(word, " ");
    }
    return NULL;
}

static const char *text_option(const struct cli *cli, const char *name)
{
    const struct command_option *option = syntax_find_option(cli->syntax, name);
    return option != NULL && option->kind == OPTION_TEXT ? *(const char **)option->target : NULL;
}

static void warn(const struct cli *cli, const char *what, const char *name)
{
    cli_note(cli, "warning: the %s \"%s\" is unknown, or outside your scope", what, name);
}

/* A SKU may have a name or a lot before it has stock. */
static bool has_no_sku(struct cli *cli, struct search search)
{
    return find(cli, in_stock, search) == ABSENT && find(cli, in_items, search) == ABSENT &&
           find(cli, in_lots, search) == ABSENT;
}

/* A warehouse needs no registration to have stock. Warehouse 1, the default, is always known. */
static void check_warehouse(struct cli *cli)
{
    const struct command_option *option = syntax_find_option(cli->syntax, "warehouse");
    if (option == NULL || option->kind != OPTION_WAREHOUSE) {
        return;
    }
    const struct search search = {.warehouse = *(uint32_t *)option->target};
    if (search.warehouse <= 1 || find(cli, in_warehouses, search) != ABSENT) {
        return;
    }
    char number[16];
    snprintf(number, sizeof number, "%" PRIu32, search.warehouse);
    enum presence stock = find(cli, in_stock, search);
    if (stock == ABSENT) {
        warn(cli, "warehouse", number);
    } else if (stock == UNDECIDED) {
        cli_note(cli, "warning: warehouse %s is not registered; check the number", number);
    }
}

void warn_about_unknown_names(struct cli *cli)
{
    if (cli->exit_code != EXIT_CODE_DONE || cli->reading.has_rows || cli->output != OUTPUT_TABLE ||
        export_as_json) {
        return;
    }
    const char *sku = operand_named(cli, "SKU");
    const char *lot = operand_named(cli, "LOT");
    const char *prefix = text_option(cli, "sku-prefix");
    const char *channel = text_option(cli, "channel");
    const char *actor = text_option(cli, "actor");
    sku = sku != NULL ? sku : text_option(cli, "sku");
    stdout_flush();
    if (sku != NULL && has_no_sku(cli, (struct search){.sku = sku})) {
        warn(cli, "SKU", sku);
    } else if (lot != NULL &&
               find(cli, in_lots, (struct search){.sku = sku, .lot = lot}) == ABSENT) {
        warn(cli, "lot", lot);
    }
    if (prefix != NULL && has_no_sku(cli, (struct search){.sku_prefix = prefix})) {
        warn(cli, "SKU prefix", prefix);
    }
    if (channel != NULL && find(cli, in_quotas, (struct search){.channel = channel}) == ABSENT) {
        warn(cli, "channel", channel);
    }
    /* Only another search of the whole history could tell whether the actor exists. */
    if (actor != NULL) {
        cli_note(cli, "no changes by \"%s\" were found; --actor must match the name exactly",
                 actor);
    }
    check_warehouse(cli);
}
