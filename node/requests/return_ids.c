/* return_ids.c - see return_ids.h. */
#include "return_ids.h"

#include <stdio.h>
#include <string.h>

#include "base/derived_id.h"
#include "base/limits.h"
#include "ledger/lot.h"

static struct hash128 hash_content(const struct ledger_command *command)
{
    struct hash128 hash = {0};
    for (uint32_t i = 0; i < command->line_count; i++) {
        const struct ledger_line *line = &command->lines[i];
        hash = derived_id_add_line(hash, line->sku, line->warehouse, line->quantity);
    }
    struct reader lots = reader_of(command->lots);
    for (struct lot_units named; lot_units_next(&lots, &named);) {
        hash = derived_id_add_lot(hash, named.lot, named.sku, (uint32_t)named.warehouse,
                                  named.quantity);
    }
    return hash;
}

/* Matches EVENT:ORDER:HASH and EVENT:ORDER:HASH:TIME. Comparing the hash tells them from the same
 * form with an event's own id, which may be 32 hexadecimal digits too. */
static bool contains_content_hash(const char *id, const struct ledger_command *command)
{
    char part[DERIVED_ID_DIGITS + 2];
    snprintf(part, sizeof part, ":%s", derived_id_digits(hash_content(command)).text);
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
    return !derived_id_is_opaque(id) &&
           !(command->line_count != 0 && contains_content_hash(id, command));
}
