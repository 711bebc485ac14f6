/*
 * watch_feed.c - sends the events of a watch, which is a client's subscription to stock changes.
 * The watch's position records how far the stream has got. There are three kinds of events:
 * matching changes after that position, holds that expire soon, and a position update if the stream
 * has been idle.
 *
 * The position advances past an event only if the stream accepts the event, so no event is
 * duplicated or skipped.
 */
#include <stdlib.h>

#include "core/time/timekeeping.h"
#include "query/page_token.h"
#include "requests/proto_time.h"
#include "requests/reply.h"
#include "watch.h"
#include "watch_filter.h"
#include "watch_position.h"

/* Maximum number of holds that one call of watch_feed examines. */
#define MAX_HOLDS_PER_CALL 32

/* Any row may cost a read of the disk, so a watch's turn is limited by time as well as by rows. */
static bool is_turn_over(uint64_t began_ns)
{
    return uv_hrtime() - began_ns >= UINT64_C(1000) * LOOP_WATCH_BUDGET_US;
}

/* Sends an encoded event, together with the position from which the client can resume. Returns
 * false if the stream does not accept the event. The position has three parts:
 * - `next` is the next change to send.
 * - `change_sent` is true if the first event of that change is already sent (see send_change).
 * - `expiring` is the cursor in the list of expiring holds. */
static bool send_event(struct watch *watch, struct ledger_position next, bool change_sent,
                       const char *expiring, struct bytes event)
{
    struct watches *watches = watch->watches;
    const struct watch_position position = {core_cluster_id(watch->requests->core), next, expiring,
                                            change_sent};
    Holdfast__V1__WatchEvent head = HOLDFAST__V1__WATCH_EVENT__INIT;
    buffer_clear(&watches->position);
    buffer_clear(&watches->event);
    watch_position_write(&watches->position, &position);
    head.position = (char *)watches->position.data;
    reply_pack(&watches->event, &head.base);
    buffer_append_bytes(&watches->event, event); /* concatenated protobuf messages are merged */
    if (!rpc_call_send(watch->call, buffer_bytes(&watches->event))) {
        return false;
    }
    watch->sent_ms = core_now_ms(watch->requests->core);
    return true;
}

/* ---- changes ---- */

/* Sends those events of a change that the client wants and has not received yet. Returns false if
 * the stream does not accept one of them.
 *
 * A change has up to two events: the change itself, and a "crossing" if the change made the stock
 * level SOLD_OUT or BACK_IN_STOCK. Between the two, the position stays at the change, and
 * change_sent is true. */
static bool send_change(struct watch *watch, const struct watch_change *change)
{
    const struct watch_batch *batch = &watch->watches->batch;
    const struct ledger_position after = {change->at.index, change->at.sub + 1};
    struct bytes order_id = watch_batch_text(batch, change->order_at, change->order_len);
    const uint8_t *events = batch->events.data + change->event_at;
    bool crosses =
        change->crossing != 0 && watch_wants_change(watch->request, change->crossing, order_id);
    if (ledger_position_is_before(watch->next, change->at)) {
        watch->change_sent = false; /* the flag referred to an earlier position */
    }
    watch->next = change->at;
    if (!watch->change_sent && watch_wants_change(watch->request, change->op, order_id)) {
        /* If a crossing follows, a client that resumes here must return to this change, but skip
         * the change's own event. */
        const struct ledger_position resume_at = crosses ? change->at : after;
        if (!send_event(watch, resume_at, crosses, watch->expiring,
                        bytes_of(events, change->event_len))) {
            return false;
        }
    }
    watch->change_sent = true;
    return !crosses || send_event(watch, after, false, watch->expiring,
                                  bytes_of(events + change->event_len, change->crossing_len));
}

static enum watch_feed_result feed_changes(struct watch *watch, struct error *error)
{
    struct requests *requests = watch->requests;
    struct ledger *ledger = core_ledger(requests->core);
    struct watch_batch *batch = &watch->watches->batch;
    uint64_t applied_index = core_applied_index(requests->core);
    if (watch->next.index > applied_index) {
        return WATCH_CAUGHT_UP;
    }
    bool is_retained;
    if (!watch_batch_seek(batch, ledger, applied_index, watch->next, &is_retained, error)) {
        return WATCH_FAILED;
    }
    if (!is_retained) {
        return WATCH_PURGED;
    }
    uint64_t began_ns = uv_hrtime();
    for (size_t i = 0; i < batch->count; i++) {
        struct watch_change *change = &batch->changes[i];
        struct bytes sku = watch_batch_text(batch, change->sku_at, change->sku_len);
        if (ledger_position_is_before(change->at, watch->next) ||
            !watch_wants_stock(watch->request, sku, change->warehouse)) {
            continue;
        }
        bool reads_row = !change->is_loaded;
        if (!watch_batch_load(batch, ledger, change, &requests->replies, &is_retained, error)) {
            return WATCH_FAILED;
        }
        if (!is_retained) {
            return WATCH_PURGED;
        }
        if (!send_change(watch, change)) {
            return WATCH_FULL;
        }
        if (reads_row && is_turn_over(began_ns)) {
            watch->next.sub++;
            watch->change_sent = false;
            return WATCH_HAS_MORE;
        }
    }
    watch->next = batch->to;
    watch->change_sent = false;
    return watch->next.index > applied_index ? WATCH_CAUGHT_UP : WATCH_HAS_MORE;
}

/* ---- expiring holds ---- */

struct hold_scan {
    struct watch *watch;
    uint64_t began_ns;
    unsigned holds;
    bool is_paused; /* the scan has reached one of its limits */
    bool is_full;
};

static void set_cursor(char **cursor, const char *text)
{
    free(*cursor);
    *cursor = memory_strdup(text);
}

static bool visit_hold(void *context, struct bytes order_id, const struct order_record *order,
                       struct bytes cursor)
{
    struct hold_scan *hold_scan = context;
    struct watch *watch = hold_scan->watch;
    struct arena *arena = &watch->requests->replies;
    arena_reset(arena);
    const char *text = page_token_encode(arena, cursor);
    if (watch_wants_hold(watch->request, order_id, order)) {
        struct buffer event = {0};
        reply_pack(&event, &reply_expiring(arena, order_id, order)->base);
        hold_scan->is_full =
            !send_event(watch, watch->next, watch->change_sent, text, buffer_bytes(&event));
        buffer_free(&event);
        if (hold_scan->is_full) {
            return false;
        }
        set_cursor(&watch->expiring, text);
    }
    set_cursor(&watch->examined, text);
    hold_scan->holds++;
    hold_scan->is_paused =
        hold_scan->holds == MAX_HOLDS_PER_CALL || is_turn_over(hold_scan->began_ns);
    return !hold_scan->is_paused;
}

static enum watch_feed_result feed_holds(struct watch *watch, struct error *error)
{
    struct requests *requests = watch->requests;
    struct hold_scan hold_scan = {.watch = watch, .began_ns = uv_hrtime()};
    struct buffer resume_cursor = {0};
    const struct ledger_order_filter filter = {
        .state = ORDER_ACTIVE,
        .expires_before_ms = core_ledger_time_ms(requests->core) + watch->expiring_lead_ms,
    };
    arena_reset(&requests->arena);
    bool listed = ledger_list_orders(core_ledger(requests->core), &filter,
                                     page_token_decode(&requests->arena, watch->examined),
                                     visit_hold, &hold_scan, &resume_cursor, error);
    bool has_more = resume_cursor.len > 0 || hold_scan.is_paused;
    buffer_free(&resume_cursor);
    if (!listed) {
        return error->kind == ERROR_ARGUMENT ? WATCH_REFUSED : WATCH_FAILED;
    }
    if (hold_scan.is_full) {
        return WATCH_FULL;
    }
    if (has_more) {
        return WATCH_HAS_MORE;
    }
    watch->holds_checked_ms = core_now_ms(requests->core);
    return WATCH_CAUGHT_UP;
}

/* ---- position updates and scheduling ---- */

static bool is_hold_check_due(const struct watch *watch, uint64_t now_ms)
{
    return watch->expiring_lead_ms != 0 &&
           now_ms >= watch->holds_checked_ms + WATCH_EXPIRY_CHECK_MS;
}

static bool is_idle(const struct watch *watch, uint64_t now_ms)
{
    return now_ms >= watch->sent_ms + WATCH_QUIET_MS;
}

bool watch_is_due(const struct watch *watch, uint64_t now_ms)
{
    return is_idle(watch, now_ms) || is_hold_check_due(watch, now_ms);
}

/* Sends an event that contains only the position. If the watch has caught up, the event also has
 * the age of this node's state (how stale it may be). The age tells an idle client that it has
 * missed nothing. */
static bool send_position(struct watch *watch, bool is_caught_up)
{
    uint64_t age_ms;
    Google__Protobuf__Duration age;
    Holdfast__V1__WatchEvent event = HOLDFAST__V1__WATCH_EVENT__INIT;
    struct buffer packed = {0};
    if (is_caught_up && core_state_age(watch->requests->core, &age_ms)) {
        event.age = proto_duration_to(&age, age_ms);
    }
    reply_pack(&packed, &event.base);
    bool sent =
        send_event(watch, watch->next, watch->change_sent, watch->expiring, buffer_bytes(&packed));
    buffer_free(&packed);
    return sent;
}

enum watch_feed_result watch_feed(struct watch *watch, struct error *error)
{
    uint64_t now_ms = core_now_ms(watch->requests->core);
    enum watch_feed_result result = feed_changes(watch, error);
    if ((result == WATCH_HAS_MORE || result == WATCH_CAUGHT_UP) &&
        is_hold_check_due(watch, now_ms)) {
        enum watch_feed_result holds = feed_holds(watch, error);
        if (holds != WATCH_CAUGHT_UP) {
            result = holds;
        }
    }
    if ((result == WATCH_HAS_MORE || result == WATCH_CAUGHT_UP) && is_idle(watch, now_ms) &&
        !send_position(watch, result == WATCH_CAUGHT_UP)) {
        return WATCH_FULL;
    }
    return result;
}
