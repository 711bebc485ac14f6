/* said_table.c - bounds the log position of each request id (see said_table.h). */
#include "said_table.h"

#include <stdlib.h>

/* Returns whether the response reports the request's outcome. A refusal of the request id itself,
 * as reused or expired, does not. */
static bool is_answer(const struct operation *command)
{
    return operation_answered(command) && command->verdict != HF_IDEMPOTENCY_MISMATCH &&
           command->verdict != HF_REQUEST_EXPIRED;
}

struct said *said_table(const struct history *history)
{
    uint32_t texts = history->texts.count + 1;
    struct said *table = memory_alloc(texts * sizeof *table);
    uint64_t *floors = log_floors(history);
    for (uint32_t i = 0; i < texts; i++) {
        table[i] = (struct said){NAME_NONE, NAME_NONE, 0, KEY_NEVER};
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = &history->operations.items[i];
        if (!operation_is_command(command) || command->request == NAME_NONE ||
            command->outcome == OUTCOME_FAILED) {
            continue;
        }
        struct said *said = &table[command->request];
        if (said->first == NAME_NONE) {
            said->first = i;
            said->from = floors[i];
        }
        if (is_answer(command) && key_of(command) < said->until) {
            said->told = i;
            said->until = key_of(command);
        }
    }
    for (uint32_t i = 0; i < texts; i++) {
        struct said *said = &table[i];
        if (said->told != NAME_NONE && !history->operations.items[said->told].replayed) {
            said->from = said->until - 1;
        }
    }
    free(floors);
    return table;
}
