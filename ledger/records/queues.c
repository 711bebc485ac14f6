/* queues.c - see queues.h. */
#include "records/queues.h"

#include <assert.h>

#include "base/codec.h"

/* If a kind has two queues, this is the time in the key at which the second one begins. */
static const int64_t END_MS[QUEUE_COUNT] = {
    [QUEUE_HOLDS] = ORDER_CONFIRMED_ROWS_MS,
    [QUEUE_NEXT_QUOTA_CHANGES] = LIMIT_DUE_MS + 1 - LIMIT_TIME_MS, /* see quota_mirrored_ms */
    [QUEUE_LOT_RANGES] = LOT_DUE_FIRST_TIME_MS,
};

static struct queue_head *head_of(struct queues *queues, enum ledger_kind kind, struct bytes key)
{
    enum queue queue = first_queue_of(kind);
    assert(queue != QUEUE_NONE);
    struct reader in = reader_of(key);
    bool is_in_second = END_MS[queue] != 0 && read_u64_be(&in) >= (uint64_t)END_MS[queue];
    return &queues->heads[is_in_second ? queue + 1 : queue];
}

static struct bytes key_of(const struct queue_head *head)
{
    return head->key.len != 0 ? ledger_key_bytes(&head->key) : bytes_of(NULL, 0);
}

void queues_note_put(struct queues *queues, enum ledger_kind kind, struct bytes key)
{
    struct queue_head *head = head_of(queues, kind, key);
    if (head->is_empty || bytes_compare(key, key_of(head)) < 0) {
        head->is_empty = false;
        ledger_key_of(&head->key, kind, key);
    }
}

void queues_skip_to(struct queues *queues, const struct ledger_key *key)
{
    struct queue_head *head = head_of(queues, ledger_key_kind(key), ledger_key_bytes(key));
    if (bytes_compare(ledger_key_bytes(key), key_of(head)) > 0) {
        head->key = *key;
    }
}

/* ---- scans ---- */

struct walk {
    const struct queue_scan *scan;
    struct ledger_store store;
    struct error *error;
    struct queue_head *advancing; /* the head that the next record becomes, or NULL */
    bool is_stopped;
};

static void advance_head(struct walk *walk, struct bytes key)
{
    /* A longer key is damaged, which the visitor reports. */
    if (key.len < sizeof walk->advancing->key.data) {
        ledger_key_of(&walk->advancing->key, walk->scan->kind, key);
    }
    walk->advancing = NULL;
}

static bool visit_record(void *context, struct bytes key, struct bytes value)
{
    struct walk *walk = context;
    if (walk->advancing != NULL) {
        advance_head(walk, key);
    }
    walk->is_stopped = !walk->scan->visit(walk->scan->context, key, value);
    return !walk->is_stopped;
}

/* An empty `end` means no upper bound. */
static bool is_before_end(struct bytes key, struct bytes end)
{
    return end.len == 0 || bytes_compare(key, end) < 0;
}

/* Scans the part of the range that lies in one queue, which has the keys from `begin` to `end`. */
static bool scan_queue(struct walk *walk, struct queue_head *head, struct bytes begin,
                       struct bytes end)
{
    if (head->is_empty || walk->is_stopped) {
        return true;
    }
    const struct queue_scan *scan = walk->scan;
    const struct queue_head old = *head; /* the store's bounds must not change during its scan */
    struct bytes first = old.key.len != 0 ? key_of(&old) : begin;
    bool includes_head = bytes_compare(scan->from, first) <= 0;
    bool ends_early = scan->to.len != 0 && is_before_end(scan->to, end);
    struct bytes from = includes_head ? first : scan->from;
    struct bytes to = ends_early ? scan->to : end;
    if (!is_before_end(from, to)) {
        return true;
    }
    walk->advancing = includes_head ? head : NULL;
    if (!walk->store.ops->scan(walk->store.store, scan->kind, from, to, visit_record, walk,
                               walk->error)) {
        return false;
    }
    if (walk->advancing != NULL) { /* there is no record before `to` */
        head->is_empty = !ends_early;
        advance_head(walk, to);
    }
    return true;
}

bool queues_scan(struct queues *queues, struct ledger_store store, const struct queue_scan *scan,
                 struct error *error)
{
    const struct bytes none = {NULL, 0};
    static const uint8_t zero[sizeof(uint64_t)] = {
        0}; /* every key begins with a time or a number */
    const struct bytes begin = bytes_of(zero, sizeof zero);
    struct walk walk = {.scan = scan, .store = store, .error = error};
    enum queue queue = first_queue_of(scan->kind);
    assert(queue != QUEUE_NONE);
    if (END_MS[queue] == 0) {
        return scan_queue(&walk, &queues->heads[queue], begin, none);
    }
    struct ledger_key key;
    struct bytes middle = ledger_key_bytes(ledger_key_due_from(&key, scan->kind, END_MS[queue]));
    return scan_queue(&walk, &queues->heads[queue], begin, middle) &&
           scan_queue(&walk, &queues->heads[queue + 1], middle, none);
}
