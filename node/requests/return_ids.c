/* return_ids.c - see return_ids.h. */
#include "return_ids.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/limits.h"
#include "ledger/lot.h"

#define HASH_DIGITS 32

/* Matches the ids that consist of a word and a hash, whose input cannot be reconstructed. */
static bool is_opaque_hash(const char *id)
{
    static const char *const prefixes[] = {"event:", "waited:", "late:", "rollback-", "reback-"};
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        size_t len = strlen(prefixes[i]);
        if (strncmp(id, prefixes[i], len) == 0 && strlen(id + len) == HASH_DIGITS &&
            strspn(id + len, "0123456789abcdef") == HASH_DIGITS) {
            return true;
        }
    }
    return false;
}

/* The hash of hash_lines in gateway/queue/event_reader.c. */
static struct hash128 hash_content(const struct ledger_command *command)
{
    struct hash128 hash = {0};
    char text[LIMIT_ID_BYTES + 64];
    for (uint32_t i = 0; i < command->line_count; i++) {
        const struct ledger_line *line = &command->lines[i];
        snprintf(text, sizeof text, "%" PRIu32 " %" PRId64, line->warehouse, line->quantity);
        hash = hash128_add(hash, hash128_of_pair(line->sku, bytes_of_string(text)));
    }
    struct reader lots = reader_of(command->lots);
    for (struct lot_units named; lot_units_next(&lots, &named);) {
        snprintf(text, sizeof text, "lot %" PRId64 " %" PRId64 " %.*s", named.warehouse,
                 named.quantity, (int)named.sku.len, (const char *)named.sku.data);
        hash = hash128_add(hash, hash128_of_pair(named.lot, bytes_of_string(text)));
    }
    return hash;
}

/* Matches EVENT:ORDER:HASH and EVENT:ORDER:HASH:TIME. Comparing the hash tells them from the same
 * form with an event's own id, which may be 32 hexadecimal digits too. */
static bool contains_content_hash(const char *id, const struct ledger_command *command)
{
    struct hash128 hash = hash_content(command);
    char part[HASH_DIGITS + 2];
    snprintf(part, sizeof part, ":%016" PRIx64 "%016" PRIx64, hash.high, hash.low);
    return strstr(id, part) != NULL;
}

bool return_id_is_lasting(const struct ledger_command *command)
{
    if (command->requested_at_ms != 0) { /* the gateway sends derived ids undated */
        return true;
    }
    char id[LIMIT_ID_BYTES + 1];
    snprintf(id, sizeof id, "%.*s", (int)command->request_id.len,
             (const char *)command->request_id.data);
    return !is_opaque_hash(id) && !(command->line_count != 0 && contains_content_hash(id, command));
}
