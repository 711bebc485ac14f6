/* user_list.c - queries on users: get one by name or by token hash, or list them all. */
#include "commands/admin/users.h"
#include "records/store_access.h"

#define USER_CURSOR 'u'

static bool load_user(struct ledger *ledger, struct bytes name, struct user_record *user,
                      bool *found, struct error *error)
{
    record_cache_clear(&ledger->cache);
    const struct user_slot *slot = ledger_load_user(ledger, name);
    *found = slot->found;
    *user = slot->record;
    return ledger_take_error(ledger, error);
}

bool ledger_get_user(struct ledger *ledger, struct bytes name, struct user_record *user,
                     bool *found, struct error *error)
{
    struct error why;
    *found = false;
    /* An invalid name is not an error: the user is simply not found. */
    return !ledger_id_check("user", name, &why) || load_user(ledger, name, user, found, error);
}

bool ledger_get_token_user(struct ledger *ledger, struct bytes hash, struct user_record *user,
                           bool *found, struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    struct bytes name;
    *found = false;
    if (hash.len != TOKEN_HASH_DIGITS) {
        return true;
    }
    ledger_key_of(&key, LEDGER_KIND_TOKEN, hash);
    if (!ledger_load(ledger, &key, &value, found, error)) {
        return false;
    }
    return !*found || (token_record_decode(value, &name, error) &&
                       load_user(ledger, name, user, found, error));
}

uint64_t ledger_users_changed(const struct ledger *ledger)
{
    return ledger->state.users.changed_index;
}

/* ---- listing ---- */

struct user_list {
    const struct ledger *ledger;
    ledger_user_visit visit;
    void *context;
    struct buffer cursor;
    struct error *error;
    bool failed;
};

static bool visit_user(void *context, struct bytes key, struct bytes value)
{
    struct user_list *list = context;
    struct user_record user;
    if (!stored_user_decode(&list->ledger->times, value, &user, list->error)) {
        list->failed = true;
        return false;
    }
    user.name = key;
    buffer_clear(&list->cursor);
    write_u8(&list->cursor, USER_CURSOR);
    buffer_append_bytes(&list->cursor, key);
    return list->visit(list->context, &user, buffer_bytes(&list->cursor));
}

bool ledger_list_users(struct ledger *ledger, struct bytes cursor, ledger_user_visit visit,
                       void *context, struct error *error)
{
    struct user_list list = {.ledger = ledger, .visit = visit, .context = context, .error = error};
    struct buffer from = {0};
    struct error why;
    if (cursor.len != 0) {
        struct bytes name = bytes_of(cursor.data + 1, cursor.len - 1);
        if (cursor.data[0] != USER_CURSOR || !ledger_id_check("user", name, &why)) {
            return error_refuse(
                error, ERROR_ARGUMENT,
                "invalid page token for this list; omit it to start from the first page");
        }
        buffer_append_bytes(&from, name);
        write_u8(&from, 0); /* the smallest key after `name` */
    }
    bool ok = ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_USER, buffer_bytes(&from),
                                      bytes_of(NULL, 0), visit_user, &list, error) &&
              !list.failed;
    buffer_free(&from);
    buffer_free(&list.cursor);
    return ok;
}
