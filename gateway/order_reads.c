/* order_reads.c - see order_reads.h. */
#include "order_reads.h"

#include <assert.h>
#include <stdatomic.h>
#include <sys/param.h>
#include <uv.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "client/private.h"

#define READS_IN_FLIGHT 250

struct read_group {
    _Atomic size_t pending;
    uv_sem_t done;
    struct pending_read {
        struct read_group *group;
        hf_order **out;
    } reads[READS_IN_FLIGHT];
};

static void on_order(void *user, hf_order *order)
{
    const struct pending_read *read = user;
    struct read_group *group = read->group;
    *read->out = order;
    if (atomic_fetch_sub(&group->pending, 1) == 1) {
        uv_sem_post(&group->done);
    }
}

/* Returns false if a read got no answer from the cluster. */
static bool read_group(hf_client *client, const hf_call_options *options, const char *const *ids,
                       size_t count, hf_order **orders)
{
    struct read_group group = {.pending = count};
    int status = uv_sem_init(&group.done, 0);
    assert(status == 0 && count > 0 && count <= READS_IN_FLIGHT);
    (void)status;
    for (size_t i = 0; i < count; i++) {
        group.reads[i] = (struct pending_read){&group, &orders[i]};
        if (client_submit_get_order(client, ids[i], options, on_order, &group.reads[i]) != 0) {
            on_order(&group.reads[i], NULL);
        }
    }
    uv_sem_wait(&group.done);
    uv_sem_destroy(&group.done);
    bool is_answered = true;
    for (size_t i = 0; i < count; i++) {
        is_answered = is_answered && (orders[i] == NULL || orders[i]->verdict > 0 ||
                                      orders[i]->verdict == HF_DENIED);
    }
    return is_answered;
}

/* Stops after a failure, so that an outage costs only one timeout. */
void orders_read_all(hf_client *client, const hf_call_options *options, const char *const *ids,
                     size_t count, hf_order **orders)
{
    for (size_t i = 0; i < count; i++) {
        orders[i] = NULL;
    }
    bool ok = true;
    for (size_t first = 0; ok && first < count; first += READS_IN_FLIGHT) {
        ok = read_group(client, options, &ids[first], MIN(count - first, READS_IN_FLIGHT),
                        &orders[first]);
    }
}

hf_verdict order_find_change(hf_client *client, const hf_call_options *options,
                             const char *order_id, const char *request_id, bool *is_found)
{
    hf_history_filter filter = HF_HISTORY_FILTER;
    hf_history *page = NULL;
    hf_verdict verdict;
    filter.order_id = order_id;
    *is_found = false;
    do {
        hf_history *previous = page;
        const char *token = previous != NULL ? previous->next_page_token : NULL;
        verdict = hf_find_history(client, &filter, LIMIT_PAGE_ROWS, token, options, &page);
        hf_free(previous);
        for (size_t i = 0; i < page->count; i++) {
            *is_found = *is_found || strcmp(request_id, page->rows[i].request_id) == 0;
        }
    } while (verdict == HF_OK && !*is_found && *page->next_page_token != '\0');
    hf_free(page);
    return verdict;
}
