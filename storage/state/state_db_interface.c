/*
 * state_db_interface.c - implements the state_store.h interface by forwarding each operation to
 * state_db.h.
 */
#include "storage/state_db.h"

static struct ledger_store interface_records(void *state)
{
    return state_db_store(state);
}

static void interface_set_attempt(void *state, struct state_attempt *attempt)
{
    state_db_set_attempt(state, attempt);
}

static bool interface_commit(void *state, uint64_t applied_index, struct error *error)
{
    return state_db_commit(state, applied_index, error);
}

static void interface_rollback(void *state)
{
    state_db_rollback(state);
}

static uint64_t interface_applied_index(const void *state)
{
    return state_db_applied_index(state);
}

static void *interface_view_open(void *state)
{
    return state_db_view_open(state);
}

static struct ledger_store interface_view_records(void *view)
{
    return state_db_view_store(view);
}

static uint64_t interface_view_applied_index(const void *view)
{
    return state_db_view_applied_index(view);
}

static void interface_view_set_attempt(void *view, struct state_attempt *attempt)
{
    state_db_view_set_attempt(view, attempt);
}

static void interface_view_close(void *view)
{
    state_db_view_close(view);
}

static bool interface_checkpoint(void *state, const char *path, uint64_t *applied_index,
                                 struct error *error)
{
    return state_db_checkpoint(state, path, applied_index, error);
}

static bool interface_check(void *state, struct error *error)
{
    return state_db_check(state, error);
}

static bool interface_close(void *state, struct error *error)
{
    return state_db_close(state, error);
}

struct state_store state_db_interface(struct state_db *db)
{
    static const struct state_store_ops ops = {
        .records = interface_records,
        .set_attempt = interface_set_attempt,
        .commit = interface_commit,
        .rollback = interface_rollback,
        .applied_index = interface_applied_index,
        .view_open = interface_view_open,
        .view_records = interface_view_records,
        .view_applied_index = interface_view_applied_index,
        .view_set_attempt = interface_view_set_attempt,
        .view_close = interface_view_close,
        .checkpoint = interface_checkpoint,
        .check = interface_check,
        .close = interface_close,
    };
    return (struct state_store){&ops, db};
}
