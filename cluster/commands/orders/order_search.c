/* order_search.c - see order_search.h. */
#include "order_search.h"

#include <stdlib.h>

#include "base/limits.h"
#include "cli/id_lookup.h"
#include "cli/pages.h"
#include "output/readable.h"

struct running_search {
    const struct order_search *search;
    struct id_table ids;
    size_t *items; /* the item of each number in `ids` */
};

/* A stale read may be answered by any node. That is safe if the caller gave a log index, because
 * min_log_index makes the node first catch up to that index. */
static hf_call_options options_of(const struct order_search *search)
{
    return (hf_call_options){.consistency = search->log_index != 0 ? HF_STALE : HF_LINEARIZABLE,
                             .min_log_index = search->log_index};
}

static void note_order(const struct running_search *run, const hf_v1_order *order)
{
    uint32_t number;
    if (id_table_find(&run->ids, bytes_of_string(order->order_id), &number)) {
        run->search->on_found(run->search->user, run->items[number], order);
    }
}

static hf_verdict get_order(void *user, const char *id, struct error *failure)
{
    const struct running_search *run = user;
    struct cli *cli = run->search->cli;
    const hf_call_options options = options_of(run->search);
    hf_order *order;
    hf_verdict verdict = CLI_CALL(cli, hf_get_order(cli->client, id, &options, &order));
    if (verdict < 0) {
        error_set(failure, "%s", order->message);
    } else if (verdict == HF_OK) {
        note_order(run, hf_order_message(order));
    }
    hf_free(order);
    return verdict;
}

static hf_verdict list_orders(void *user, const char *const *ids, size_t count,
                              struct error *failure)
{
    const struct running_search *run = user;
    struct cli *cli = run->search->cli;
    const hf_call_options options = options_of(run->search);
    hf_v1_list_orders_request list = {.size = sizeof list,
                                      .page_size = LIMIT_PAGE_ROWS,
                                      .order_ids = ids,
                                      .order_ids_count = count};
    hf_verdict verdict = HF_OK;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_orders_response *page;
        list.page_token = pages.token;
        verdict = CLI_CALL(cli, hf_v1_list_orders(cli->client, &list, &options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            error_set(failure, "%s", page->message);
        }
        for (size_t i = 0; i < page->count; i++) {
            note_order(run, page->items[i]);
        }
    }
    return verdict;
}

bool order_search_run(const struct order_search *search)
{
    struct running_search run = {.search = search,
                                 .items = memory_alloc((search->count + 1) * sizeof *run.items)};
    for (size_t i = 0; i < search->count; i++) {
        const char *id = search->id(search->user, i);
        if (id != nullptr) {
            run.items[id_table_add(&run.ids, bytes_of_string(id))] = i;
        }
    }
    const struct id_lookup lookup = {
        .cli = search->cli,
        .ids = &run.ids,
        .user = &run,
        .get = get_order,
        .list = list_orders,
        .progress = readable_plural(run.ids.count, "order checked", "orders checked")};
    uint32_t done;
    struct error failure;
    hf_verdict verdict = id_lookup_run(&lookup, &done, &failure);
    if (verdict != HF_OK) {
        cli_fail_call(search->cli, verdict, failure.text, nullptr);
    }
    id_table_free(&run.ids);
    free(run.items);
    return verdict == HF_OK;
}
