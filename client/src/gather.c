/*
 * gather.c - encodes batch requests and splits their responses. See gather.h.
 *
 * The calls' requests are not encoded again, because protobuf messages can be nested by prefixing a
 * field number and a length. With this prefix, a command's request becomes a field of the Command
 * message. A GetStockRequest that has only a SKU and a warehouse is already a valid StockKey.
 */
#include "gather.h"

#include "codec/method.h"
#include "guest.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "rpc/protobuf_wire.h"

#define FIELD_COMMANDS 1 /* ExecuteRequest.commands */
#define FIELD_KEYS     1 /* BatchGetStockRequest.keys */
#define FIELD_RESULTS  1 /* ExecuteResponse.results and BatchGetStockResponse.stocks */

/* The attempt timeouts of a batch differ by at most this fraction of the longest. */
#define TIMEOUT_SPREAD_DIVISOR 8

#define WAIT_MS              2
#define BATCHES_PER_EXTRA_MS 16

void gather_init(struct gather *gather)
{
    *gather = (struct gather){.first = NULL};
    gather->end = &gather->first;
}

/* A proxy passes on the time that its callers have left, so its timeouts are rarely identical. They
 * must be if a call must not be retried, because that call cannot make up for a shorter attempt.
 * That applies to all commands of a client or to none. */
static bool has_similar_timeout(const struct gather *gather, const struct call *call)
{
    uint32_t timeout_ms = call->attempt_timeout_ms;
    uint32_t min_ms = timeout_ms < gather->min_timeout_ms ? timeout_ms : gather->min_timeout_ms;
    uint32_t max_ms = timeout_ms > gather->max_timeout_ms ? timeout_ms : gather->max_timeout_ms;
    return max_ms - min_ms <= (call->at_most_once ? 0 : max_ms / TIMEOUT_SPREAD_DIVISOR);
}

bool gather_accepts(const struct gather *gather, const struct call *call, uint64_t now_ms)
{
    /* A batch times out at the earliest deadline of its calls, so a call with little time left
     * would shorten the attempt of the others. A call may therefore join only if at least half of
     * an attempt timeout remains before its deadline. A call that must not be retried needs 15/16
     * of an attempt timeout, because the call fails if the batch times out. */
    uint32_t min_left_ms = call->attempt_timeout_ms / 2;
    if (call->at_most_once) {
        min_left_ms = call->attempt_timeout_ms - call->attempt_timeout_ms / 16;
    }
    /* The call must not come from a refused batch, and must be small enough. It must also have a
     * similar attempt timeout and the same delegated caller as the calls in the queue. */
    return !call->is_unbatched && call->request.len <= GATHER_BYTES &&
           call->deadline_ms >= now_ms + min_left_ms &&
           (gather->first == NULL ||
            (has_similar_timeout(gather, call) && guest_equal(gather->first->guest, call->guest)));
}

void gather_add(struct gather *gather, struct call *call)
{
    bool is_first = gather->first == NULL;
    if (is_first || call->attempt_timeout_ms < gather->min_timeout_ms) {
        gather->min_timeout_ms = call->attempt_timeout_ms;
    }
    if (is_first || call->attempt_timeout_ms > gather->max_timeout_ms) {
        gather->max_timeout_ms = call->attempt_timeout_ms;
    }
    call->next = NULL;
    *gather->end = call;
    gather->end = &call->next;
    gather->count++;
}

/* Long attempts stay in flight for seconds on an overloaded leader. At one batch every WAIT_MS,
 * they would use all streams of the connection, so the wait grows with their number. With a
 * deadline of 10 s, at most about 550 batches are then in flight, and the wait is 35 ms. */
uint64_t gather_wait_ms(const struct gather *gather)
{
    bool has_long_attempts = gather->first != NULL && gather->first->allows_long_attempts;
    return WAIT_MS + (has_long_attempts ? gather->in_flight / BATCHES_PER_EXTRA_MS : 0);
}

struct call *gather_take(struct gather *gather)
{
    struct call *first = gather->first;
    /* Advance `end` to the link after the batch's last call. The batch always takes the first call,
     * and then as many as fit within GATHER_CALLS and GATHER_BYTES. */
    struct call **end = &gather->first;
    size_t bytes = 0;
    size_t count = 0;
    for (; *end != NULL && count < GATHER_CALLS; count++) {
        bytes += (*end)->request.len;
        if (bytes > GATHER_BYTES && count > 0) {
            break;
        }
        end = &(*end)->next;
    }
    /* The rest of the list stays in the queue. Clearing *end then cuts the batch off from it. */
    gather->first = *end;
    gather->count -= count;
    if (gather->first == NULL) {
        gather->end = &gather->first;
    }
    *end = NULL;
    return first;
}

static bool names_order(const struct call *call, uint64_t hash)
{
    return hash != 0 && (call->order_hashes[0] == hash || call->order_hashes[1] == hash);
}

/* A hash collision is harmless, because it only keeps a command in its original order. */
static bool shares_order(const struct call *call, const struct call *list)
{
    for (; list != NULL; list = list->next) {
        if (names_order(list, call->order_hashes[0]) || names_order(list, call->order_hashes[1])) {
            return true;
        }
    }
    return false;
}

struct call *gather_split(struct call **batch)
{
    struct call *reservations = NULL;
    struct call **end = &reservations;
    for (struct call **link = batch; *link != NULL;) {
        struct call *call = *link;
        if (call->is_reservation || shares_order(call, reservations)) {
            *link = call->next;
            call->next = NULL;
            *end = call;
            end = &call->next;
        } else {
            link = &call->next;
        }
    }
    return reservations;
}

/* Writes the tag and the length that precede a nested message. head_bytes returns their size. */
static void put_head(struct buffer *out, uint32_t number, size_t len)
{
    uint8_t head[2 * VARINT_BYTES];
    size_t head_len = write_varint(head, number << 3 | WIRE_BYTES);
    buffer_append(out, head, head_len + write_varint(head + head_len, len));
}

static size_t head_bytes(uint32_t number, size_t len)
{
    uint8_t ignored[VARINT_BYTES];
    return write_varint(ignored, number << 3 | WIRE_BYTES) + write_varint(ignored, len);
}

const char *gather_encode(const struct call *first, struct buffer *out)
{
    bool are_stocks = first->gathered_as == GATHERED_STOCKS;
    for (const struct call *call = first; call != NULL; call = call->next) {
        size_t len = call->request.len;
        if (are_stocks) {
            put_head(out, FIELD_KEYS, len);
        } else {
            /* Two levels: a Command message, and within it the field for this kind of command. */
            put_head(out, FIELD_COMMANDS, head_bytes(call->command_number, len) + len);
            put_head(out, call->command_number, len);
        }
        buffer_append_bytes(out, buffer_bytes(&call->request));
    }
    return are_stocks ? METHOD_PATH(batch_get_stock) : METHOD_PATH(execute);
}

/* Skips the value of a field with this wire type. Returns false if the value is truncated or the
 * type is unknown. */
static bool skip(struct bytes *in, uint64_t type)
{
    uint64_t len = 0;
    switch (type) {
    case WIRE_VARINT:
        return read_varint(in, &len); /* the value is discarded */
    case WIRE_FIXED64:
        len = 8;
        break;
    case WIRE_FIXED32:
        len = 4;
        break;
    case WIRE_BYTES:
        if (!read_varint(in, &len)) {
            return false;
        }
        break;
    default:
        return false;
    }
    if (len > in->len) {
        return false;
    }
    *in = bytes_of(in->data + len, in->len - len);
    return true;
}

bool gather_next_result(struct bytes *response, struct bytes *result)
{
    uint64_t head;
    while (response->len > 0 && read_varint(response, &head)) {
        /* A field's tag is its number, followed by 3 bits for its wire type. Skip all fields other
         * than the results. */
        if (head != (FIELD_RESULTS << 3 | WIRE_BYTES)) {
            uint64_t wire_type = head & 7;
            if (!skip(response, wire_type)) {
                return false; /* an unknown field is truncated or malformed */
            }
            continue;
        }
        uint64_t len;
        if (!read_varint(response, &len) || len > response->len) {
            return false;
        }
        *result = bytes_of(response->data, (size_t)len);
        *response = bytes_of(response->data + len, response->len - (size_t)len);
        return true;
    }
    return false;
}
