/*
 * restored_users.c - lists the users and tokens of a restored ledger, for the operator to review.
 * See restored_users.h.
 */
#include "restored_users.h"

#include <ctype.h>
#include <inttypes.h>

#include "holdfast/v1/ledger.pb-c.h"

/* Appends the role's name, as `holdfast user` spells it. */
static void append_role(struct buffer *line, enum ledger_role role)
{
    const ProtobufCEnumValue *value =
        protobuf_c_enum_descriptor_get_value(&holdfast__v1__grant__role__descriptor, (int)role);
    const char *name = value != NULL ? value->name : "unknown";
    for (const char *c = name; *c != '\0'; c++) {
        buffer_printf(line, "%c", tolower((unsigned char)*c));
    }
}

static void append_grants(struct buffer *line, const struct ledger_grants *grants)
{
    struct ledger_grant decoded[LIMIT_GRANTS];
    uint32_t count = ledger_grants_read(grants, decoded) ? grants->count : 0;
    for (uint32_t i = 0; i < count; i++) {
        buffer_printf(line, "%s", i > 0 ? ", " : "");
        append_role(line, decoded[i].role);
        if (decoded[i].channel.len > 0) {
            buffer_printf(line, " for channel %.*s", (int)decoded[i].channel.len,
                          (const char *)decoded[i].channel.data);
        }
        if (decoded[i].warehouse != 0) {
            buffer_printf(line, " in warehouse %" PRIu32, decoded[i].warehouse);
        }
        if (decoded[i].sku_prefix.len > 0) {
            buffer_printf(line, " on %.*s*", (int)decoded[i].sku_prefix.len,
                          (const char *)decoded[i].sku_prefix.data);
        }
    }
    buffer_printf(line, "%s", count == 0 ? "no roles" : "");
}

static bool list_user(void *context, const struct user_record *user, struct bytes)
{
    struct restored_users *users = context;
    struct buffer *line = &users->lines;
    buffer_printf(line, "user            %.*s: ", (int)user->name.len,
                  (const char *)user->name.data);
    append_grants(line, &user->grants);
    buffer_printf(line, "; %s", user->token_count > 0 ? "tokens" : "no tokens");
    for (uint32_t i = 0; i < user->token_count; i++) {
        /* A token's id is the first digits of its hash. */
        buffer_printf(line, " %.*s", TOKEN_ID_DIGITS, (const char *)user->tokens[i].hash.data);
    }
    buffer_printf(line, "\n");
    users->user_count++;
    users->token_count += user->token_count;
    return true;
}

bool restored_users_list(struct ledger *ledger, struct restored_users *users, struct error *error)
{
    return ledger_list_users(ledger, bytes_of(NULL, 0), list_user, users, error);
}
