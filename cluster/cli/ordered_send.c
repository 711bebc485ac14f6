/* ordered_send.c - see ordered_send.h. */
#include "ordered_send.h"

#include <sys/param.h>

constexpr size_t CALL_COMMANDS = 1000;

bool send_in_order(struct cli *cli, const struct buffer *requests,
                   bool (*handle_result)(void *user, size_t item, const hf_result *result),
                   void *user)
{
    const hf_request *all = (const void *)requests->data;
    size_t count = requests->len / sizeof *all;
    bool good = true;
    for (size_t first = 0; good && first < count; first += CALL_COMMANDS) {
        size_t size = MIN(count - first, CALL_COMMANDS);
        hf_results *results;
        hf_verdict verdict =
            CLI_CALL(cli, hf_execute_requests(cli->client, all + first, size, nullptr, &results));
        if (results->count == 0) { /* the library has rejected the call */
            good = cli_fail(cli, exit_code_of(verdict), "%s", hf_last_error());
        }
        for (size_t i = 0; good && i < results->count; i++) {
            good = handle_result(user, first + i, &results->items[i]);
        }
        hf_free(results);
    }
    return good;
}
