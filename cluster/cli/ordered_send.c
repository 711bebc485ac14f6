/* ordered_send.c - see ordered_send.h. */
#include "ordered_send.h"

#include <sys/param.h>

constexpr size_t CALL_COMMANDS = 1000;

struct sender {
    struct cli *cli;
    const hf_request *requests;
    bool (*handle_result)(void *user, size_t item, const hf_result *result);
    void *user;
};

static bool send_one(const struct sender *sender, size_t item)
{
    struct cli *cli = sender->cli;
    hf_result *result;
    (void)CLI_CALL(cli, hf_call_request(cli->client, &sender->requests[item], nullptr, &result));
    bool good = sender->handle_result(sender->user, item, result);
    hf_free(result);
    return good;
}

/* One denied or invalid command fails its whole call. Bisection applies the commands before it. */
static bool send_range(const struct sender *sender, size_t first, size_t count)
{
    if (count == 1) {
        return send_one(sender, first);
    }
    struct cli *cli = sender->cli;
    hf_results *results;
    hf_verdict verdict = CLI_CALL(
        cli, hf_execute_requests(cli->client, sender->requests + first, count, nullptr, &results));
    bool good = true;
    if (verdict == HF_DENIED || verdict == HF_INVALID_ARGUMENT || results->count == 0) {
        good = send_range(sender, first, count / 2) &&
               send_range(sender, first + count / 2, count - count / 2);
    } else {
        for (size_t i = 0; good && i < results->count; i++) {
            good = sender->handle_result(sender->user, first + i, &results->items[i]);
        }
    }
    hf_free(results);
    return good;
}

bool send_in_order(struct cli *cli, const struct buffer *requests,
                   bool (*handle_result)(void *user, size_t item, const hf_result *result),
                   void *user)
{
    const struct sender sender = {cli, (const void *)requests->data, handle_result, user};
    size_t count = requests->len / sizeof(hf_request);
    bool good = true;
    for (size_t first = 0; good && first < count; first += CALL_COMMANDS) {
        good = send_range(&sender, first, MIN(count - first, CALL_COMMANDS));
    }
    return good;
}
