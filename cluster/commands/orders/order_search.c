/*
 * order_search.c - looks up many orders by id, in parallel. The list of ids is divided into equal
 * ranges, one per thread.
 *
 * A thread stops at its first failed call. If several threads fail, only one error is reported.
 */
#include "order_search.h"

#include "commands/admin/every_node.h"
#include "output/readable.h"

#define THREAD_COUNT 16
static_assert(THREAD_COUNT <= NODES_MAX, "all threads must be able to run at once");

struct range {
    const struct order_search *search;
    size_t first;
    size_t end;
    hf_verdict failure;     /* HF_OK if no call has failed */
    hf_order *failed_reply; /* the reply to the failed call */
};

static void look_up_range(void *item)
{
    struct range *range = item;
    const struct order_search *search = range->search;
    /* A stale read may be answered by any node. That is safe if the caller gave a log index,
     * because min_log_index makes the node first catch up to that index. */
    const hf_call_options options = {.consistency =
                                         search->log_index != 0 ? HF_STALE : HF_LINEARIZABLE,
                                     .min_log_index = search->log_index};
    for (size_t i = range->first; i < range->end; i++) {
        const char *id = search->id(search->user, i);
        if (id == NULL) {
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
            search->on_found(search->user, i, order);
        }
        hf_free(order);
    }
}

bool order_search_run(const struct order_search *search)
{
    struct range ranges[THREAD_COUNT];
    bool answered = true;
    for (size_t i = 0; i < THREAD_COUNT; i++) {
        ranges[i] = (struct range){.search = search,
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
