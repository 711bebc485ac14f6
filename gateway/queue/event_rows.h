/*
 * event_rows.h - the table that maps a shop's events to actions, with one row per event. Default
 * rows cover the events that shops commonly send. The --events file can override them and add
 * others, with lines such as:
 *
 *     OrderPaid = deduct key=order.paid order=reference
 */
#ifndef GATEWAY_QUEUE_EVENT_ROWS_H
#define GATEWAY_QUEUE_EVENT_ROWS_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"

/* An action that an event can be mapped to. */
struct event_action {
    const char *name;
    hf_command_kind kind; /* 0 if the event is ignored */
    bool has_lines;       /* the event lists products; otherwise it applies to the whole order */
    bool may_repeat;      /* an order may have several such events, each with its own lines */
    const char *done;     /* name of the event to publish on success */
    const char *failed;   /* name of the event to publish on refusal; NULL to publish none */
    /* How the event's time is treated if the row has no `time=` mapping: it is ignored
     * (TIME_IF_MAPPED), optional or required. If the row has that mapping, the time is always
     * required. */
    enum event_time { TIME_IF_MAPPED, TIME_OPTIONAL, TIME_REQUIRED } time;
    bool is_on_stock; /* the event applies to one stock level rather than to an order */
    bool confirms;    /* the command also confirms the hold that it creates */
};

static inline bool event_action_is_payment(const struct event_action *action)
{
    return (action->kind == HF_DEDUCT && !action->has_lines) || action->kind == HF_CONFIRM;
}

static inline bool event_action_creates_order(const struct event_action *action)
{
    return action->kind == HF_RESERVE || action->kind == HF_DEDUCT_NOW;
}

/* The values that are read from an event. A row can map each field to a JSON key, as in
 * `order=reference`. An unmapped field is looked up under its default JSON keys. */
enum event_field {
    EVENT_ORDER,
    EVENT_LINES,
    EVENT_SKU,
    EVENT_QUANTITY,
    EVENT_WAREHOUSE,
    EVENT_ID,
    EVENT_TIME,
    EVENT_CONDITION,
    EVENT_FROM,
    EVENT_DESTINATION,
    /* Defaults to the source of a CloudEvent. If it is mapped, an event that is identified by its
     * id must contain it. */
    EVENT_SOURCE,
    /* These three have no default keys, and are optional in an event, because not every SKU has
     * lots. */
    EVENT_LOT,
    EVENT_EXPIRES,
    EVENT_LOTS,
    /* The remaining fields have no default keys. If the row maps one of them, every event must
     * contain it. Otherwise the field is not read. */
    EVENT_ORDERS_UNTIL,
    EVENT_DAMAGED,
    EVENT_INSPECTION,
    EVENT_FIELDS
};

/* The default JSON keys for each field, in order of preference. Unused entries are NULL. */
#define EVENT_MAX_KEYS 8
extern const char *const event_default_keys[EVENT_FIELDS][EVENT_MAX_KEYS];

/* Returns true if `key` is a default key for the lines, a SKU or a quantity. */
bool event_key_lists_goods(struct bytes key);

struct event_row {
    char *name;
    const struct event_action *action;
    char *key;                  /* routing key; NULL to use `name` */
    char *queue;                /* the shop's queue to consume from; NULL to bind to the exchange */
    char *fields[EVENT_FIELDS]; /* JSON key of each field; NULL for the default keys */
    /* The condition of the goods, such as "damaged", if the event gives none. May be NULL. */
    char *as;
    char *actor; /* the actor of the commands, or NULL */
    /* For the action `complete`, which ends a series of `set` events: the name of those events. */
    char *feed;
    char *sku_prefix; /* action `complete`: prefix of the imported SKUs, or NULL */
    bool force;
    bool unless_paid;  /* action `give-back`: leave a confirmed order alone */
    bool ignore_lines; /* action `cancel`: do not compare the lines with the order */
    /* Actions `deduct` and `confirm` */
    bool reacquire;      /* take the units of an expired hold, if no order service decides */
    bool wait_for_lines; /* wait for the listed stock levels, and report lines that differ */
    /* Action `set`: the kinds of units that the event's quantity does not include */
    bool net_of_confirmed;
    bool net_of_backordered;
    bool net_of_unsellable;
    bool is_configured; /* the row comes from the --events file */
};

struct event_rows {
    struct event_row *items;
    size_t count;
};

/* Loads the default rows and then, unless `path` is NULL, the file. Returns false if the file is
 * unreadable or has an invalid line. */
[[nodiscard]] bool event_rows_read(struct event_rows *rows, const char *path, struct error *error);
void event_rows_free(struct event_rows *rows);

/* Finds a row by its routing key, queue or event name. Returns NULL if none matches. */
const struct event_row *event_rows_find(const struct event_rows *rows, const char *name);

/* Parses "sellable", "damaged" or "inspection". Also accepts "discard" if `discard` is not NULL. */
[[nodiscard]] bool event_condition_read(const char *text, hf_v1_condition *condition, bool *discard,
                                        struct error *error);

/* Compares names regardless of case, underscores and hyphens, so that ORDER_ID, orderId and
 * order-id are equal. */
bool event_names_equal(const char *a, const char *b);

#endif
