/* late_orders.c - see late_orders.h. */
#include "expiry/late_orders.h"

#include <search.h>
#include <stdlib.h>
#include <sys/queue.h>
#include <time.h>
#include <uv.h>

#include "base/bytes.h"
#include "daemon/log.h"

struct late_entry {
    struct late_order order;
    TAILQ_ENTRY(late_entry) link;
    struct entry_list *list; /* NULL while a worker has the entry */
    int64_t due_ms;
    bool must_repeat; /* a payment or an answer was reported during the check */
    bool has_refusal;
    char id[];
};

TAILQ_HEAD(entry_list, late_entry);

struct late_orders {
    const struct expiry_options *options;
    uv_mutex_t lock; /* protects all following members */
    struct entry_list due_payments;
    struct entry_list due; /* the orders without a payment event */
    struct entry_list postponed;
    void *by_id; /* a tree of <search.h> */
    size_t count;
    bool has_overflowed;
};

static int compare_orders(const void *a, const void *b)
{
    return strcmp(((const struct late_order *)a)->id, ((const struct late_order *)b)->id);
}

static struct late_entry *find(const struct late_orders *orders, const char *order_id)
{
    const struct late_order key = {.id = order_id};
    struct late_entry **found = (struct late_entry **)tfind(&key, &orders->by_id, compare_orders);
    return found != NULL ? *found : NULL;
}

static struct late_entry *create(struct late_orders *orders, const char *order_id)
{
    size_t size = strlen(order_id) + 1;
    struct late_entry *entry = memory_zalloc(sizeof *entry + size);
    entry->order.id = memcpy(entry->id, order_id, size);
    (void)memory_require(tsearch(entry, &orders->by_id, compare_orders), sizeof *entry);
    orders->count++;
    return entry;
}

static void unlink_entry(struct late_entry *entry)
{
    if (entry->list != NULL) {
        TAILQ_REMOVE(entry->list, entry, link);
        entry->list = NULL;
    }
}

static void move_to(struct entry_list *list, struct late_entry *entry)
{
    unlink_entry(entry);
    entry->list = list;
    TAILQ_INSERT_TAIL(list, entry, link);
}

static void make_due(struct late_orders *orders, struct late_entry *entry)
{
    move_to(entry->order.has_payment ? &orders->due_payments : &orders->due, entry);
}

static struct late_entry *first_due(const struct late_orders *orders)
{
    return TAILQ_FIRST(TAILQ_EMPTY(&orders->due_payments) ? &orders->due : &orders->due_payments);
}

struct late_orders *late_orders_new(const struct expiry_options *options)
{
    struct late_orders *orders = memory_zalloc(sizeof *orders);
    orders->options = options;
    TAILQ_INIT(&orders->due_payments);
    TAILQ_INIT(&orders->due);
    TAILQ_INIT(&orders->postponed);
    if (uv_mutex_init(&orders->lock) != 0) {
        log_fatal("start", "cannot create a mutex");
    }
    return orders;
}

void late_orders_free(struct late_orders *orders)
{
    if (orders != NULL) {
        tdestroy(orders->by_id, free);
        uv_mutex_destroy(&orders->lock);
        free(orders);
    }
}

bool late_orders_covers(const struct late_orders *orders, const char *order_id)
{
    return orders != NULL && orders->options->window_ms != 0 &&
           bytes_begin_with(bytes_of_string(order_id), bytes_of_string(orders->options->prefix));
}

uint64_t late_orders_answer_ms(const struct late_orders *orders)
{
    return 2 * orders->options->timeout_ms; /* a check asks twice */
}

/* Returns NULL if the queue is full. */
static struct late_entry *find_or_add(struct late_orders *orders, const char *order_id,
                                      int64_t expired_at_ms, struct entry_list *list)
{
    struct late_entry *entry = find(orders, order_id);
    if (entry == NULL && orders->count < LATE_ORDERS_MAX) {
        entry = create(orders, order_id);
        entry->order.expired_at_ms = expired_at_ms;
        entry->due_ms = expired_at_ms;
        move_to(list, entry);
    }
    orders->has_overflowed |= entry == NULL;
    return entry;
}

void late_orders_add(struct late_orders *orders, const char *order_id, int64_t expired_at_ms,
                     struct expiry_findings findings, int64_t now_ms)
{
    uv_mutex_lock(&orders->lock);
    struct late_entry *entry =
        find_or_add(orders, order_id, expired_at_ms,
                    expired_at_ms <= now_ms ? &orders->due : &orders->postponed);
    if (entry != NULL && findings.is_unrecorded) {
        entry->order.answered_expiry_ms = expired_at_ms;
        entry->must_repeat = entry->list == NULL;
    }
    if (entry != NULL && findings.is_paid) {
        entry->order.stage = LATE_ASK;
        entry->must_repeat = entry->list == NULL;
    }
    uv_mutex_unlock(&orders->lock);
}

void late_orders_add_payment(struct late_orders *orders, const char *order_id)
{
    uv_mutex_lock(&orders->lock);
    struct late_entry *entry = find(orders, order_id);
    bool is_taken = entry != NULL && entry->list == NULL;
    entry = entry != NULL ? entry : create(orders, order_id);
    entry->order.expired_at_ms = (int64_t)time(NULL) * 1000;
    entry->order.failures = 0;
    entry->order.has_payment = true;
    entry->must_repeat = is_taken;
    if (!is_taken) {
        make_due(orders, entry);
    }
    uv_mutex_unlock(&orders->lock);
}

void late_orders_add_call(struct late_orders *orders, const char *order_id, int64_t expired_at_ms,
                          bool is_refused)
{
    uv_mutex_lock(&orders->lock);
    struct late_entry *entry = find_or_add(orders, order_id, expired_at_ms, &orders->due);
    if (entry != NULL) {
        entry->has_refusal |= is_refused;
        entry->must_repeat = entry->list == NULL;
        entry->due_ms = 0;
    }
    uv_mutex_unlock(&orders->lock);
}

bool late_orders_has_refusal(struct late_orders *orders, const char *order_id)
{
    uv_mutex_lock(&orders->lock);
    const struct late_entry *entry = find(orders, order_id);
    bool has_refusal = entry != NULL && entry->has_refusal;
    uv_mutex_unlock(&orders->lock);
    return has_refusal;
}

bool late_orders_take_overflow(struct late_orders *orders)
{
    uv_mutex_lock(&orders->lock);
    bool has_overflowed = orders->has_overflowed;
    orders->has_overflowed = false;
    uv_mutex_unlock(&orders->lock);
    return has_overflowed;
}

enum late_progress late_orders_progress(struct late_orders *orders, const char *order_id)
{
    uv_mutex_lock(&orders->lock);
    const struct late_entry *entry = find(orders, order_id);
    enum late_progress progress = LATE_DONE;
    if (entry != NULL) {
        bool is_due = entry->list != NULL && entry->list != &orders->postponed;
        progress = is_due ? LATE_QUEUED : LATE_RUNNING;
    }
    uv_mutex_unlock(&orders->lock);
    return progress;
}

size_t late_orders_count(struct late_orders *orders)
{
    uv_mutex_lock(&orders->lock);
    size_t count = orders->count;
    uv_mutex_unlock(&orders->lock);
    return count;
}

bool late_orders_advance(struct late_orders *orders, int64_t now_ms)
{
    uv_mutex_lock(&orders->lock);
    struct late_entry *next;
    for (struct late_entry *entry = TAILQ_FIRST(&orders->postponed); entry != NULL; entry = next) {
        next = TAILQ_NEXT(entry, link);
        if (entry->due_ms <= now_ms) {
            make_due(orders, entry);
        }
    }
    bool has_due = first_due(orders) != NULL;
    uv_mutex_unlock(&orders->lock);
    return has_due;
}

bool late_orders_take(struct late_orders *orders, struct late_order *order)
{
    uv_mutex_lock(&orders->lock);
    struct late_entry *entry = first_due(orders);
    if (entry != NULL) {
        unlink_entry(entry);
        *order = entry->order;
    }
    uv_mutex_unlock(&orders->lock);
    return entry != NULL;
}

void late_orders_finish(struct late_orders *orders, const struct late_order *order,
                        int64_t again_ms)
{
    uv_mutex_lock(&orders->lock);
    struct late_entry *entry = find(orders, order->id);
    if (entry->must_repeat) {
        entry->must_repeat = false;
        make_due(orders, entry);
    } else if (again_ms != 0) {
        entry->order = *order;
        entry->due_ms = again_ms;
        move_to(&orders->postponed, entry);
    } else {
        tdelete(entry, &orders->by_id, compare_orders);
        orders->count--;
        free(entry);
    }
    uv_mutex_unlock(&orders->lock);
}
