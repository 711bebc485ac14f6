/*
 * order_search.c - see order_search.h.
 *
 * Each id that the list of orders does not cover (listed_ids.h) needs its own call. Those calls are
 * divided among threads, to hide their latency.
 *
 * A thread stops at its first failed call. If several threads fail, only one error is reported.
 */
#include "order_search.h"

#include <stdlib.h>

#include "base/id_table.h"
#include "base/limits.h"
#include "cli/listed_ids.h"
#include "commands/admin/every_node.h"
#include "output/readable.h"

#define THREAD_COUNT 16
static_assert(THREAD_COUNT <= NODES_MAX, "all threads must be able to run at once");

/* A stale read may be answered by any node. That is safe if the caller gave a log index, because
 * min_log_index makes the node first catch up to that index. */
static hf_call_options options_of(const struct order_search *search)
{
    return (hf_call_options){.consistency = search->log_index != 0 ? HF_STALE : HF_LINEARIZABLE,
                             .min_log_index = search->log_index};
}

/* `items` has the item of each number in `ids`. Returns false after reporting a failed call. */
static bool read_pages(const struct order_search *search, const struct id_table *ids,
                       const size_t *items, struct listed_ids *listed)
{
    struct cli *cli = search->cli;
    const hf_call_options options = options_of(search);
    bool is_read = true;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_order_list *page;
        hf_verdict verdict = CLI_CALL(cli, hf_list_orders(cli->client, nullptr, LIMIT_PAGE_ROWS,
                                                          pages.token, &options, &page));
        is_read = pages_accept(&pages, verdict, page);
        if (!is_read) {
            cli_fail_call(cli, verdict, page->message, nullptr);
        }
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_order *order = &page->items[i];
            uint32_t number;
            if (id_table_find(ids, bytes_of_string(order->order_id), &number)) {
                search->on_found(search->user, items[number], order, hf_order_message_at(page, i));
            }
            listed_ids_add(listed, order->order_id);
        }
        listed_ids_end_page(listed, &pages);
    }
    return is_read;
}

static bool list_orders(const struct order_search *search, struct listed_ids *listed)
{
    struct id_table ids = {};
    size_t *items = memory_alloc((search->count + 1) * sizeof *items);
    for (size_t i = 0; i < search->count; i++) {
        const char *id = search->id(search->user, i);
        if (id != nullptr) {
            items[id_table_add(&ids, bytes_of_string(id))] = i;
        }
    }
    *listed = listed_ids_for(search->cli, ids.count);
    bool is_read = listed->pages_left == 0 || read_pages(search, &ids, items, listed);
    id_table_free(&ids);
    free(items);
    return is_read;
}

struct range {
    const struct order_search *search;
    const struct listed_ids *listed;
    size_t first;
    size_t end;
    hf_verdict failure;     /* HF_OK if no call has failed */
    hf_order *failed_reply; /* the reply to the failed call */
};

static void look_up_range(void *item)
{
    struct range *range = item;
    const struct order_search *search = range->search;
    const hf_call_options options = options_of(search);
    for (size_t i = range->first; i < range->end; i++) {
        const char *id = search->id(search->user, i);
        if (id == NULL || listed_ids_cover(range->listed, id)) {
            continue;
        }
        hf_order *order;
        hf_verdict verdict = hf_get_order(search->cli->client, id, &options, &order);
        if (verdict < 0) {
            range->failure = verdict;
            range->failed_reply = order;
            return;
        }
        if (verdict == HF_OK) {
            search->on_found(search->user, i, order, hf_order_message(order));
        }
        hf_free(order);
    }
}

static bool look_up_others(const struct order_search *search, const struct listed_ids *listed)
{
    struct range ranges[THREAD_COUNT];
    bool answered = true;
    for (size_t i = 0; i < THREAD_COUNT; i++) {
        ranges[i] = (struct range){.search = search,
                                   .listed = listed,
                                   .first = search->count * i / THREAD_COUNT,
                                   .end = search->count * (i + 1) / THREAD_COUNT,
                                   .failure = HF_OK};
    }
    progress_show(0, search->count,
                  readable_plural(search->count, "order checked", "orders checked"));
    run_in_parallel(look_up_range, ranges, THREAD_COUNT, sizeof ranges[0]);
    progress_clear();
    for (size_t i = 0; i < THREAD_COUNT; i++) {
        if (ranges[i].failure != HF_OK && answered) {
            cli_fail_call(search->cli, ranges[i].failure, ranges[i].failed_reply->message, NULL);
            answered = false;
        }
        hf_free(ranges[i].failed_reply);
    }
    return answered;
}

bool order_search_run(const struct order_search *search)
{
    struct listed_ids listed = {};
    return list_orders(search, &listed) && (listed.is_complete || look_up_others(search, &listed));
}
