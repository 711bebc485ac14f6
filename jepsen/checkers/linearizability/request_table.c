/* request_table.c - bounds the log position of each request id (see request_table.h). */
#include "request_table.h"

#include <stdlib.h>

/* Returns whether the call has a response that reports the request's outcome. Two verdicts say
 * nothing about the outcome, because they refuse the request id itself as reused or expired. */
static bool is_answer(const struct operation *command)
{
    return operation_answered(command) && command->verdict != HF_IDEMPOTENCY_MISMATCH &&
           command->verdict != HF_REQUEST_EXPIRED;
}

struct request_span *request_table(const struct history *history)
{
    uint32_t texts = history->texts.count + 1;
    struct request_span *table = memory_alloc(texts * sizeof *table);
    uint64_t *floors = log_floors(history);
    for (uint32_t i = 0; i < texts; i++) {
        table[i] = (struct request_span){NAME_NONE, NAME_NONE, 0, KEY_NEVER};
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = &history->operations.items[i];
        if (!operation_is_command(command) || command->request == NAME_NONE ||
            command->outcome == OUTCOME_FAILED) {
            continue;
        }
        struct request_span *request_span = &table[command->request];
        if (request_span->first == NAME_NONE) {
            request_span->first = i;
            /* The request follows everything that had completed when its first call was sent. */
            request_span->from = floors[i];
        }
        if (is_answer(command) && key_of(command) < request_span->until) {
            request_span->first_response = i;
            request_span->until = key_of(command);
        }
    }
    /* A request took effect in the range (from, until]. If its first response is not a replay of a
     * stored result, it took effect exactly at `until`. Narrow the range to that one position. */
    for (uint32_t i = 0; i < texts; i++) {
        struct request_span *request_span = &table[i];
        if (request_span->first_response != NAME_NONE &&
            !history->operations.items[request_span->first_response].replayed) {
            request_span->from = request_span->until - 1;
        }
    }
    free(floors);
    return table;
}
