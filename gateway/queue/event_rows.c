/*
 * event_rows.c - maps the events from a message queue to ledger actions. A "row" is one such
 * mapping, such as `OrderPaid = deduct`. Rows come from the defaults below and from the --events
 * file, which is parsed here. An error names the invalid line and the values that are allowed
 * there.
 */
#include "event_rows.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "base/limits.h"
#include "daemon/config_file.h"
#include "daemon/option_value.h"
#include "event_time.h"

#define PROGRAM "holdfast-gateway"

/* The positional members are name, kind, has_lines, may_repeat, done, failed and time (see struct
 * event_action). `done` and `failed` name the events to publish on success and on refusal. */
static const struct event_action actions[] = {
    {"sell", HF_DEDUCT_NOW, true, false, "StockDeducted", "StockDeductFailed",
     .time = TIME_IF_MAPPED},
    {"hold", HF_RESERVE, true, true, "StockReserved", "StockReserveFailed", .time = TIME_IF_MAPPED},
    {"hold-paid", HF_RESERVE, true, false, "StockConfirmed", "StockConfirmFailed",
     .confirms = true},
    {"confirm", HF_CONFIRM, false, false, "StockConfirmed", "StockConfirmFailed",
     .time = TIME_IF_MAPPED},
    {"deduct", HF_DEDUCT, false, false, "StockDeducted", "StockDeductFailed",
     .time = TIME_IF_MAPPED},
    {"ship", HF_DEDUCT, true, true, "StockDeducted", "StockDeductFailed", .time = TIME_OPTIONAL},
    {"release", HF_RELEASE, true, true, "StockReleased", "StockReleaseFailed",
     .time = TIME_IF_MAPPED},
    {"give-back", HF_RELEASE, false, false, "StockReleased", NULL, .time = TIME_IF_MAPPED},
    {"cancel", HF_CANCEL, false, false, "StockReleased", "StockReleaseFailed",
     .time = TIME_IF_MAPPED},
    {"return", HF_RETURN_ORDER, true, true, "StockReturned", "StockReturnFailed",
     .time = TIME_OPTIONAL},
    {"set", HF_SET_STOCK, true, true, "StockSet", "StockSetFailed", TIME_REQUIRED,
     .is_on_stock = true},
    {"adjust", HF_ADJUST_STOCK, true, true, "StockAdjusted", "StockAdjustFailed", TIME_OPTIONAL,
     .is_on_stock = true},
    {"mark", HF_MARK_STOCK, true, true, "StockMarked", "StockMarkFailed", TIME_OPTIONAL,
     .is_on_stock = true},
    {"complete", HF_COMPLETE_IMPORT, false, true, "ImportCompleted", "ImportCompleteFailed",
     .time = TIME_REQUIRED},
    {.name = "ignore"},
};
#define ACTION_COUNT (sizeof actions / sizeof *actions)

/* The default mappings, as pairs of an event name and an action name. */
static const char defaults[][2][20] = {
    {"OrderCreated", "sell"},      {"OrderCanceled", "cancel"},      {"OrderClosed", "cancel"},
    {"inventory_lock", "hold"},    {"inventory_release", "release"}, {"order_timeout", "give-back"},
    {"order_reback", "give-back"},
};

static const char *const field_names[EVENT_FIELDS] = {
    "order",   "lines",     "sku",          "quantity",    "warehouse",  "id",
    "time",    "condition", "from",         "destination", "source",     "lot",
    "expires", "lots",      "orders-until", "damaged",     "inspection",
};

const char *const event_default_keys[EVENT_FIELDS][EVENT_MAX_KEYS] = {
    [EVENT_ORDER] = {"order_id", "order_sn", "order_no", "order_number", "lock_key"},
    [EVENT_LINES] = {"items", "lines", "order_items", "goods_info", "skus", "products", "goods",
                     "detail"},
    [EVENT_SKU] = {"sku_id", "sku", "product_id", "goods_id", "goods"},
    [EVENT_QUANTITY] = {"quantity", "num", "count", "qty"},
    [EVENT_WAREHOUSE] = {"warehouse_id", "warehouse"},
    [EVENT_ID] = {"event_id", "message_id"},
    [EVENT_TIME] = {"occurred_at", "as_of"},
    [EVENT_CONDITION] = {"condition"},
    [EVENT_FROM] = {"from_condition"},
    [EVENT_DESTINATION] = {"destination"},
};

/* ---- names ---- */

static const char *skip_separators(const char *text)
{
    return text + strspn(text, "_-");
}

bool event_names_equal(const char *a, const char *b)
{
    a = skip_separators(a);
    b = skip_separators(b);
    while (*a != '\0' && tolower((unsigned char)*a) == tolower((unsigned char)*b)) {
        a = skip_separators(a + 1);
        b = skip_separators(b + 1);
    }
    return *a == '\0' && *b == '\0';
}

bool event_key_lists_goods(struct bytes key)
{
    char name[LIMIT_ID_BYTES + 1];
    if (key.len == 0 || key.len >= sizeof name) {
        return false;
    }
    memcpy(name, key.data, key.len);
    name[key.len] = '\0';
    for (size_t field = EVENT_LINES; field <= EVENT_QUANTITY; field++) {
        for (size_t i = 0; i < EVENT_MAX_KEYS && event_default_keys[field][i] != NULL; i++) {
            if (event_names_equal(name, event_default_keys[field][i])) {
                return true;
            }
        }
    }
    return false;
}

static struct event_row *find_name(const struct event_rows *rows, const char *name)
{
    for (size_t i = 0; i < rows->count; i++) {
        if (event_names_equal(rows->items[i].name, name)) {
            return &rows->items[i];
        }
    }
    return NULL;
}

static bool is_configured(const char *configured, const char *name)
{
    return configured != NULL && strcmp(configured, name) == 0;
}

const struct event_row *event_rows_find(const struct event_rows *rows, const char *name)
{
    for (size_t i = 0; i < rows->count; i++) {
        if (is_configured(rows->items[i].key, name) || is_configured(rows->items[i].queue, name)) {
            return &rows->items[i];
        }
    }
    return find_name(rows, name);
}

bool event_condition_read(const char *text, hf_v1_condition *condition, bool *discard,
                          struct error *error)
{
    static const char *const names[] = {[HF_V1_CONDITION_SELLABLE] = "sellable",
                                        [HF_V1_CONDITION_DAMAGED] = "damaged",
                                        [HF_V1_CONDITION_INSPECTION] = "inspection"};
    for (size_t i = HF_V1_CONDITION_SELLABLE; i < sizeof names / sizeof *names; i++) {
        if (strcasecmp(text, names[i]) == 0) {
            *condition = (hf_v1_condition)i;
            return true;
        }
    }
    if (discard != NULL && strcasecmp(text, "discard") == 0) {
        *discard = true;
        return true;
    }
    return error_set(error, "unknown condition. Use sellable, damaged%s",
                     discard != NULL ? ", inspection or discard" : " or inspection");
}

/* ---- rows ---- */

static void clear_row(struct event_row *row)
{
    free(row->name);
    free(row->key);
    free(row->queue);
    free(row->as);
    free(row->actor);
    free(row->feed);
    free(row->sku_prefix);
    for (size_t i = 0; i < EVENT_FIELDS; i++) {
        free(row->fields[i]);
    }
    *row = (struct event_row){0};
}

/* Returns an empty row with this name. An existing row of that name is cleared and reused. */
static struct event_row *put_row(struct event_rows *rows, const char *name)
{
    struct event_row *row = find_name(rows, name);
    if (row == NULL) {
        rows->items = memory_realloc(rows->items, (rows->count + 1) * sizeof *rows->items);
        row = &rows->items[rows->count++];
        *row = (struct event_row){0};
    }
    clear_row(row);
    row->name = memory_strdup(name);
    return row;
}

static const struct event_action *find_action(const char *name)
{
    for (size_t i = 0; i < ACTION_COUNT; i++) {
        if (strcasecmp(actions[i].name, name) == 0) {
            return &actions[i];
        }
    }
    return NULL;
}

/* The default give-back events are timers, which also fire for orders that were paid meanwhile. */
static void set_action(struct event_row *row, const char *action)
{
    row->action = find_action(action);
    row->unless_paid =
        row->action == find_action("give-back") && (event_names_equal(row->name, "order_timeout") ||
                                                    event_names_equal(row->name, "order_reback"));
    row->wait_for_lines = row->action != NULL && event_action_is_payment(row->action);
}

static void put_defaults(struct event_rows *rows)
{
    for (size_t i = 0; i < sizeof defaults / sizeof *defaults; i++) {
        set_action(put_row(rows, defaults[i][0]), defaults[i][1]);
    }
}

/* ---- parsing the file ---- */

static bool fail_unknown_action(const char *name, struct error *error)
{
    struct buffer action_list = {0};
    for (size_t i = 0; i < ACTION_COUNT; i++) {
        buffer_printf(&action_list, "%s%s", i == 0 ? "" : ", ", actions[i].name);
    }
    error_set(error, "unknown action '%s'. Use one of: %.*s", name, (int)action_list.len,
              (const char *)action_list.data);
    buffer_free(&action_list);
    return false;
}

/* Parses net-of=, which names a kind of units that the sender has already subtracted from the
 * quantity that it reports. */
static bool parse_net_of(struct event_row *row, const char *value, struct error *error)
{
    bool *flag = NULL;
    if (strcmp(value, "confirmed") == 0) {
        flag = &row->net_of_confirmed;
    } else if (strcmp(value, "backordered") == 0) {
        flag = &row->net_of_backordered;
    } else if (strcmp(value, "unsellable") == 0) {
        flag = &row->net_of_unsellable;
    }
    if (flag == NULL || row->action->kind != HF_SET_STOCK) {
        return error_set(error, "net-of applies only to the action set, and takes confirmed, "
                                "backordered or unsellable");
    }
    *flag = true;
    return true;
}

static bool parse_force(struct event_row *row, const char *value, struct error *error)
{
    hf_command_kind kind = row->action->kind;
    if (kind != HF_DEDUCT_NOW && kind != HF_DEDUCT && kind != HF_ADJUST_STOCK &&
        kind != HF_MARK_STOCK && !row->action->confirms) {
        return error_set(error, "force applies only to the actions sell, deduct, ship, hold-paid, "
                                "adjust and mark");
    }
    row->force = strcmp(value, "yes") == 0;
    return row->force || strcmp(value, "no") == 0 ||
           error_set(error, "invalid value '%s' for force. Use yes or no", value);
}

static bool parse_unless_paid(struct event_row *row, const char *value, struct error *error)
{
    row->unless_paid = strcmp(value, "yes") == 0;
    return (row->action == find_action("give-back") &&
            (row->unless_paid || strcmp(value, "no") == 0)) ||
           error_set(error,
                     "unless-paid applies only to the action give-back, and takes yes or no");
}

static bool parse_ignore_lines(struct event_row *row, const char *value, struct error *error)
{
    row->ignore_lines = strcmp(value, "yes") == 0;
    return (row->action->kind == HF_CANCEL && (row->ignore_lines || strcmp(value, "no") == 0)) ||
           error_set(error, "ignore-lines applies only to the action cancel, and takes yes or no");
}

static bool parse_payment_option(const struct event_row *row, const char *name, const char *value,
                                 bool *flag, struct error *error)
{
    *flag = strcmp(value, "yes") == 0;
    return (event_action_is_payment(row->action) && (*flag || strcmp(value, "no") == 0)) ||
           error_set(error,
                     "%s applies only to the actions deduct and confirm, and takes yes or no",
                     name);
}

/* Checks the options for a stock feed, which is a series of `set` events that report quantities
 * on hand. Only the action `set` takes orders-until=, damaged= and inspection=. Only the action
 * `complete` takes feed= and sku-prefix=. */
static bool check_feed_options(const struct event_rows *rows, const struct event_row *row,
                               struct error *error)
{
    for (size_t i = EVENT_ORDERS_UNTIL; i < EVENT_FIELDS; i++) {
        if (row->fields[i] != NULL && row->action->kind != HF_SET_STOCK) {
            return error_set(error, "the action %s does not take %s=", row->action->name,
                             field_names[i]);
        }
    }
    if (row->fields[EVENT_ORDERS_UNTIL] != NULL && !row->net_of_confirmed &&
        !row->net_of_backordered) {
        return error_set(error, "orders-until= requires net-of=confirmed or net-of=backordered");
    }
    if (row->action->kind != HF_COMPLETE_IMPORT) {
        return (row->feed == NULL && row->sku_prefix == NULL) ||
               error_set(error, "feed= and sku-prefix= apply only to the action complete");
    }
    /* find_name ignores case, underscores and hyphens. The name in feed= must match exactly,
     * however, because it becomes part of the import id. */
    const struct event_row *feed = row->feed != NULL ? find_name(rows, row->feed) : NULL;
    return (feed != NULL && feed->action->kind == HF_SET_STOCK &&
            strcmp(feed->name, row->feed) == 0) ||
           error_set(error, "the action complete requires feed=EVENT, with the exact name of an "
                            "event that an earlier line maps to set");
}

static bool check_lot_options(const struct event_row *row, struct error *error)
{
    hf_command_kind kind = row->action->kind;
    bool has_list = row->fields[EVENT_LOTS] != NULL;
    bool has_date = row->fields[EVENT_EXPIRES] != NULL;
    if (row->fields[EVENT_LOT] == NULL) {
        return (!has_list && !has_date) || error_set(error, "lots= and expires= require lot=");
    }
    if (kind == HF_SET_STOCK) {
        if (row->net_of_confirmed || row->net_of_backordered || row->net_of_unsellable) {
            return error_set(error, "lot= cannot be combined with net-of=");
        }
        return has_list || error_set(error, "with the action set, lot= requires lots=, the key of "
                                            "a list with all lots of the stock level");
    }
    if (!row->action->is_on_stock && kind != HF_DEDUCT_NOW && kind != HF_DEDUCT &&
        kind != HF_RETURN_ORDER) {
        return error_set(error, "the action %s does not take lot=", row->action->name);
    }
    if (has_list) {
        return error_set(error, "lots= applies only to the action set");
    }
    return !has_date || kind == HF_ADJUST_STOCK ||
           error_set(error, "expires= applies only to the actions set and adjust");
}

/* Rejects any option that the row's action would ignore, and an as= option that does not name a
 * valid condition of goods, such as "damaged". */
static bool check_options(const struct event_row *row, struct error *error)
{
    hf_request request = HF_REQUEST(row->action->kind);
    bool is_mark = row->action->kind == HF_MARK_STOCK;
    bool is_return = row->action->kind == HF_RETURN_ORDER;
    /* `request` is a throwaway, used only to test whether the command accepts a time and whether
     * the `as` condition is valid. */
    bool takes_time = event_time_set(&request, 0);
    bool takes_condition = is_mark || is_return;
    const char *unused = NULL;
    if (row->fields[EVENT_TIME] != NULL && !takes_time) {
        unused = "time";
    } else if (row->fields[EVENT_CONDITION] != NULL && !takes_condition) {
        unused = "condition";
    } else if (row->as != NULL && !takes_condition) {
        unused = "as";
    } else if (row->fields[EVENT_FROM] != NULL && !is_mark) {
        unused = "from";
    } else if (row->fields[EVENT_DESTINATION] != NULL && !is_return) {
        unused = "destination";
    }
    if (unused != NULL) {
        return error_set(error, "the action %s does not take %s=", row->action->name, unused);
    }
    return row->as == NULL ||
           event_condition_read(row->as, &request.condition, &request.discard, error);
}

/* Returns the member of the row that stores the option, or NULL if the name is unknown. */
static char **find_option_slot(struct event_row *row, const char *name)
{
    if (strcmp(name, "key") == 0) {
        return &row->key;
    }
    if (strcmp(name, "queue") == 0) {
        return &row->queue;
    }
    if (strcmp(name, "as") == 0) {
        return &row->as;
    }
    if (strcmp(name, "actor") == 0) {
        return &row->actor;
    }
    if (strcmp(name, "feed") == 0) {
        return &row->feed;
    }
    if (strcmp(name, "sku-prefix") == 0) {
        return &row->sku_prefix;
    }
    for (size_t i = 0; i < EVENT_FIELDS; i++) {
        if (strcmp(name, field_names[i]) == 0) {
            return &row->fields[i];
        }
    }
    return NULL;
}

/* Parses one option, such as "key=order.paid". */
static bool parse_option(struct event_row *row, char *word, struct error *error)
{
    char *value = strchr(word, '=');
    char **option_slot = NULL;
    if (value != NULL) {
        *value++ = '\0';
        if (strcmp(word, "net-of") == 0) {
            return parse_net_of(row, value, error);
        }
        if (strcmp(word, "force") == 0) {
            return parse_force(row, value, error);
        }
        if (strcmp(word, "unless-paid") == 0) {
            return parse_unless_paid(row, value, error);
        }
        if (strcmp(word, "ignore-lines") == 0) {
            return parse_ignore_lines(row, value, error);
        }
        if (strcmp(word, "reacquire") == 0) {
            return parse_payment_option(row, word, value, &row->reacquire, error);
        }
        if (strcmp(word, "wait-for-lines") == 0) {
            return parse_payment_option(row, word, value, &row->wait_for_lines, error);
        }
        option_slot = find_option_slot(row, word);
    }
    if (option_slot == NULL || *value == '\0' || strlen(value) > LIMIT_ID_BYTES) {
        return error_set(
            error,
            "invalid option '%s'. The action may be followed by key=, queue=, as=, net-of=, "
            "force=, unless-paid=, ignore-lines=, reacquire=, wait-for-lines=, "
            "actor=, feed=, sku-prefix=, or a field mapping: order=, lines=, sku=, quantity=, "
            "warehouse=, id=, source=, time=, condition=, from=, destination=, orders-until=, "
            "damaged=, "
            "inspection=, lot=, expires=, lots=",
            word);
    }
    free(*option_slot);
    *option_slot = memory_strdup(value);
    return true;
}

static bool check_name(const struct event_rows *rows, const char *name, struct error *error)
{
    const struct event_row *existing = find_name(rows, name);
    if (event_names_equal(name, "")) {
        return error_set(error, "the event name is missing. Example: OrderPaid = deduct");
    }
    return existing == NULL || !existing->is_configured ||
           error_set(error, "event %s is already defined on an earlier line", existing->name);
}

static bool parse_row(struct event_rows *rows, const char *name, char *value, struct error *error)
{
    char *rest = NULL;
    const char *action = strtok_r(value, " \t", &rest);
    if (!check_name(rows, name, error)) {
        return false;
    }
    struct event_row *row = put_row(rows, name);
    row->is_configured = true;
    set_action(row, action != NULL ? action : "");
    if (row->action == NULL) {
        return fail_unknown_action(action != NULL ? action : "", error);
    }
    for (char *word; (word = strtok_r(NULL, " \t", &rest)) != NULL;) {
        if (!parse_option(row, word, error)) {
            return false;
        }
    }
    if (!check_options(row, error) || !check_feed_options(rows, row, error) ||
        !check_lot_options(row, error)) {
        return false;
    }
    return (rows->count <= LIMIT_EVENT_ROWS && strlen(name) <= LIMIT_ID_BYTES) ||
           error_set(error, "too many events (limit: %d), or a name is too long (limit: %d bytes)",
                     LIMIT_EVENT_ROWS, LIMIT_ID_BYTES);
}

static bool parse_line(struct event_rows *rows, const char *name, const char *text,
                       struct error *error)
{
    /* The names in this file end up in ledger ids and JSON strings, which must be UTF-8. */
    if (!bytes_is_utf8(bytes_of_string(name)) || !bytes_is_utf8(bytes_of_string(text))) {
        return error_set(error, "not valid UTF-8. Save the file as UTF-8");
    }
    char *value = option_value(text, OPTION_TEXT, true, error);
    bool ok = value != NULL && parse_row(rows, name, value, error);
    free(value);
    return ok;
}

static bool read_file(struct event_rows *rows, const char *path, struct error *error)
{
    struct config_file file;
    const char *name;
    char *value;
    enum config_outcome outcome;
    if (!config_file_open(&file, path, PROGRAM, error)) {
        return false;
    }
    while ((outcome = config_file_next(&file, &name, &value, error)) == CONFIG_LINE) {
        if (!parse_line(rows, name, value, error)) {
            error_wrap(error, "%s:%u: %s", path, file.line, name);
            outcome = CONFIG_FAILED;
            break;
        }
    }
    config_file_close(&file);
    return outcome == CONFIG_END;
}

bool event_rows_read(struct event_rows *rows, const char *path, struct error *error)
{
    *rows = (struct event_rows){0};
    put_defaults(rows);
    if (path == NULL || read_file(rows, path, error)) {
        return true;
    }
    event_rows_free(rows);
    return false;
}

void event_rows_free(struct event_rows *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        clear_row(&rows->items[i]);
    }
    free(rows->items);
    *rows = (struct event_rows){0};
}
