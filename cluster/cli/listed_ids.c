/* listed_ids.c - see listed_ids.h. */
#include "listed_ids.h"

#include "completion.h"

/* A page of the list costs about as much as this many single lookups. */
constexpr size_t LOOKUPS_PER_PAGE = 100;
constexpr unsigned WAIT_MS = 1000;

struct identification {
    struct completion completion;
    bool may_read_all;
};

static void on_identity(void *user, hf_identity *identity)
{
    struct identification *call = user;
    pthread_mutex_lock(&call->completion.lock);
    call->may_read_all = hf_identity_may_read_all(identity);
    completion_leave(&call->completion);
    pthread_mutex_unlock(&call->completion.lock);
    hf_free(identity);
}

/* Returns false if the call fails. The single lookups are then used, and report their own failure.
 */
static bool may_read_all(struct cli *cli)
{
    struct identification call = {};
    completion_init(&call.completion, 1);
    bool is_done = hf_submit_identify(cli->client, nullptr, on_identity, &call) != 0;
    pthread_mutex_lock(&call.completion.lock);
    while (!is_done) {
        is_done = completion_wait_ms(&call.completion, WAIT_MS);
    }
    pthread_mutex_unlock(&call.completion.lock);
    completion_destroy(&call.completion);
    return call.may_read_all;
}

struct listed_ids listed_ids_for(struct cli *cli, size_t count)
{
    bool is_listed = count > 1 && may_read_all(cli);
    return (struct listed_ids){.pages_left = is_listed ? count / LOOKUPS_PER_PAGE + 1 : 0};
}
