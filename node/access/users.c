/*
 * users.c - implements struct users (callers.h) on this node's current state. If a read finds
 * damage, the core halts and is_busy returns true from then on.
 */
#include "access.h"
#include "fatal.h"

static const struct core *core_of(const void *context)
{
    return context;
}

/* Returns the log index of the last entry that changed users or permissions. */
static uint64_t changes(void *context)
{
    return core_facts(core_of(context))->users_changed;
}

static bool is_busy(void *context)
{
    return !core_has_usable_state(core_of(context));
}

/* Returns the permission (enum access_need) that a role grants. */
static enum access_need permission_of(enum ledger_role role)
{
    switch (role) {
    case LEDGER_ROLE_AVAILABILITY:
        return NEED_AVAILABILITY;
    case LEDGER_ROLE_READ:
        return NEED_READ;
    case LEDGER_ROLE_SELL:
        return NEED_SELL;
    case LEDGER_ROLE_RECORD:
        return NEED_RECORD;
    case LEDGER_ROLE_STOCK:
        return NEED_STOCK;
    case LEDGER_ROLE_ADMIN:
        return NEED_ADMIN;
    case LEDGER_ROLE_BACKUP:
        return NEED_BACKUP;
    }
    return NEED_UNSPECIFIED;
}

/* Adds the grants of the user `name` to the caller `to`. Returns false if the user does not exist
 * or cannot be read. */
static bool grant(void *context, struct bytes name, struct caller *to)
{
    struct user_record user;
    struct ledger_grant grants[LIMIT_GRANTS] = {0};
    struct error error = {.text = "cannot decode a user's grants"};
    bool found;
    struct ledger *ledger = node_readable_ledger(context);
    if (ledger == NULL) {
        return false;
    }
    bool ok = ledger_get_user(ledger, name, &user, &found, &error) &&
              (!found || ledger_grants_read(&user.grants, grants));
    if (!node_check_state_read(context, ok, &error)) {
        return false;
    }
    for (uint32_t i = 0; found && i < user.grants.count; i++) {
        caller_grant_in_channel(to, permission_of(grants[i].role), grants[i].sku_prefix,
                                grants[i].warehouse, grants[i].channel);
    }
    return found;
}

/* Returns a token's remaining lifetime. The expiry is in ledger time, which can differ from this
 * node's wall clock. */
static int64_t token_lifetime_ms(const struct core *core, int64_t expires_ms)
{
    int64_t now_ms = core_ledger_now_ms(core);
    /* If no leader has announced the time yet, use that of the last applied entry. */
    if (now_ms == 0) {
        now_ms = core_facts(core)->time_ms;
    }
    return expires_ms - now_ms;
}

/* Looks up a token by its hash, and stores its owner's name and its remaining lifetime. Returns
 * false if no user has the token, or if the read fails. */
static bool find(void *context, const char *text, char name[LIMIT_ID_BYTES + 1],
                 int64_t *remaining_ms)
{
    const struct core *core = core_of(context);
    struct user_record user;
    struct error error;
    bool found;
    struct bytes hash = bytes_of_string(text);
    struct ledger *ledger = node_readable_ledger(context);
    if (ledger == NULL ||
        !node_check_state_read(context, ledger_get_token_user(ledger, hash, &user, &found, &error),
                               &error) ||
        !found) {
        return false;
    }
    memcpy(name, user.name.data, user.name.len);
    name[user.name.len] = '\0';
    *remaining_ms = INT64_MAX;
    for (uint32_t i = 0; i < user.token_count; i++) {
        const struct user_token *token = &user.tokens[i];
        if (bytes_equal(token->hash, hash) && token->expires_ms != 0) {
            *remaining_ms = token_lifetime_ms(core, token->expires_ms);
        }
    }
    return true;
}

struct users access_users(struct core *core)
{
    return (struct users){
        .context = core, .changes = changes, .is_busy = is_busy, .grant = grant, .find = find};
}
