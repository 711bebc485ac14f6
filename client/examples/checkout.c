/*
 * checkout.c - an HTTP checkout service, with libmicrohttpd and Jansson. It keeps no state of its
 * own, and every request is safe to repeat.
 *
 * It does not authorize shipping, because a repeated payment is OK too. A shop stores the first
 * answer to each order's payment, and checks the order before dispatch, as
 * docs/guides/order-database.md shows.
 *
 *     cc checkout.c $(pkg-config --cflags --libs holdfast libmicrohttpd jansson) -o checkout
 *     HOLDFAST_ENDPOINTS=127.0.0.1:7070 PORT=8080 ./checkout
 *     curl -X PUT localhost:8080/orders/order-1 --json '{"lines": [{"sku": "MUG", "quantity": 2}]}'
 *     curl -X POST localhost:8080/orders/order-1/pay
 */
#include <arpa/inet.h>
#include <jansson.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <holdfast/holdfast.h>

#define MAX_BODY_BYTES 65536
#define MAX_LINES      100
#define ID_BYTES       256
#define HOLD_MS        (INT64_C(15) * 60 * 1000)

/* ---- the shop ---- */

/* Returns the number of lines in the body, or 0 if they are missing or invalid. */
static size_t parse_lines(const json_t *body, hf_line lines[MAX_LINES])
{
    const json_t *array = json_object_get(body, "lines");
    size_t count = json_array_size(array);
    for (size_t i = 0; i < count; i++) {
        const char *sku;
        json_int_t quantity;
        if (i == MAX_LINES || json_unpack(json_array_get(array, i), "{s:s, s:I}", "sku", &sku,
                                          "quantity", &quantity) != 0) {
            return 0;
        }
        lines[i] = (hf_line){.sku = sku, .quantity = quantity};
    }
    return count;
}

static hf_verdict get_stock(hf_client *client, const char *sku, json_t **reply)
{
    hf_stock_list *list;
    hf_verdict verdict = hf_get_stock(client, sku, 1, NULL, &list);
    /* Check the verdict first. An unknown SKU has 0 available, so it would look sold out. */
    if (hf_ok(verdict)) {
        json_int_t available = list->items[0].stock.available;
        *reply = json_pack("{s:s, s:I}", "sku", sku, "available", available);
    }
    hf_free(list);
    return verdict;
}

static hf_verdict hold(hf_client *client, const char *order_id, const json_t *body)
{
    hf_line lines[MAX_LINES];
    size_t count = parse_lines(body, lines);
    return count > 0 ? hf_reserve(client, order_id, lines, count, HOLD_MS, NULL)
                     : HF_INVALID_ARGUMENT;
}

/* Returns "refund" or "review" for a paid order, or NULL if it is sold. */
static const char *action_for(hf_verdict verdict, hf_order_state state)
{
    if (verdict == HF_OK && state == HF_STATE_DEDUCTED) {
        return NULL;
    }
    if (verdict == HF_OK && state == HF_STATE_RETURNED) { /* sold, and cancelled since */
        return "refund";
    }
    bool are_units_gone = verdict == HF_INSUFFICIENT_STOCK || verdict == HF_LIMIT_EXCEEDED ||
                          verdict == HF_SKU_NOT_FOUND || verdict == HF_WAREHOUSE_DISABLED;
    bool has_ended = state == HF_STATE_EXPIRED || state == HF_STATE_RELEASED;
    return are_units_gone && has_ended ? "refund" : "review";
}

/* Sells a paid order, even if its hold has ended. If the order is not sold, returns
 * HF_ORDER_CONFLICT, and the reply says what to do. */
static hf_verdict sell(hf_client *client, const char *order_id, json_t **reply)
{
    /* The request id makes a refusal final for one day. After that, a repeat could sell a refunded
     * order. */
    char request_id[sizeof "payment:" + ID_BYTES];
    snprintf(request_id, sizeof request_id, "payment:%s", order_id);
    hf_request request = HF_REQUEST(HF_DEDUCT);
    request.command.order_id = order_id;
    request.command.reacquire = true;
    request.command.request_id = request_id;
    hf_verdict verdict = hf_call_all(client, &request, NULL, NULL);
    if (verdict < 0) {
        return verdict; /* never refund here: the sale may have succeeded */
    }
    /* A replayed result can have an old order_state, so read the order. */
    hf_order *order;
    hf_verdict found = hf_get_order(client, order_id, NULL, &order);
    const char *action = hf_ok(found) ? action_for(verdict, order->state) : NULL;
    hf_free(order);
    if (action == NULL) {
        return found;
    }
    *reply = json_pack("{s:s}", "action", action);
    return HF_ORDER_CONFLICT;
}

static hf_verdict give_up(hf_client *client, const char *order_id)
{
    hf_request request = HF_REQUEST(HF_RELEASE);
    request.command.order_id = order_id;
    request.unless_confirmed = true;
    return hf_call_all(client, &request, NULL, NULL);
}

/* The two request ids under which a refund may have been booked. late_id is used only if the ledger
 * refuses request_id as too old. */
/* Handles a payment provider's refund event by returning its lines to stock. The lines are returned
 * only once, even if the event arrives late or several times. A real service would verify the
 * provider's signature first. */
static hf_verdict restock(hf_client *client, json_t *event)
{
    const char *id;
    char request_id[ID_BYTES];
    hf_request request = HF_REQUEST(HF_RETURN_ORDER);
    /* The request id is derived from the event's id, so every delivery uses the same one. */
    if (json_unpack(event, "{s:s, s:s}", "id", &id, "order_id", &request.command.order_id) != 0 ||
        id[0] == '\0' || snprintf(request_id, ID_BYTES, "refund:%s", id) >= ID_BYTES) {
        return HF_INVALID_ARGUMENT;
    }
    const char *restocks;
    if (json_unpack(event, "{s:{s:s}}", "metadata", "restock", &restocks) == 0 &&
        strcmp(restocks, "no") == 0) {
        return HF_OK; /* the shop made this refund for units that are already back in stock */
    }
    hf_line lines[MAX_LINES];
    size_t count = parse_lines(event, lines); /* 0 if they are invalid, which is refused */
    request.command.request_id = request_id;
    return hf_call_lines(client, &request, lines, count, NULL, NULL);
}

/* ---- HTTP ---- */

/* Returns true if the path has the form PREFIX ID SUFFIX, and copies the ID into `id`. */
static bool match(const char *path, const char *prefix, char id[ID_BYTES], const char *suffix)
{
    if (strncmp(path, prefix, strlen(prefix)) != 0) {
        return false;
    }
    const char *rest = path + strlen(prefix);
    size_t len = strcspn(rest, "/");
    snprintf(id, ID_BYTES, "%.*s", (int)len, rest);
    return len < ID_BYTES && strcmp(rest + len, suffix) == 0;
}

/* Handles a request. Returns HF_VERDICT_UNSPECIFIED if no route matches. */
static hf_verdict route(hf_client *client, const char *method, const char *path, json_t *body,
                        json_t **reply)
{
    char id[ID_BYTES];
    bool is_post = strcmp(method, "POST") == 0;
    if (strcmp(method, "GET") == 0 && match(path, "/stock/", id, "")) {
        return get_stock(client, id, reply);
    }
    if (strcmp(method, "PUT") == 0 && match(path, "/orders/", id, "")) {
        return hold(client, id, body);
    }
    if (is_post && match(path, "/orders/", id, "/pay")) {
        return sell(client, id, reply);
    }
    if (is_post && match(path, "/orders/", id, "/cancel")) {
        return give_up(client, id);
    }
    if (is_post && strcmp(path, "/webhooks/refund") == 0) {
        return restock(client, body);
    }
    return HF_VERDICT_UNSPECIFIED;
}

static unsigned status_of(hf_verdict verdict)
{
    if (hf_ok(verdict)) {
        return MHD_HTTP_OK;
    }
    /* Negative verdicts are errors, and positive ones are the ledger's decisions. After a 503 the
     * caller repeats its request, which is safe even if the outcome is unknown. */
    if (verdict < 0) {
        return verdict == HF_INVALID_ARGUMENT ? MHD_HTTP_BAD_REQUEST : MHD_HTTP_SERVICE_UNAVAILABLE;
    }
    /* Reply 404 for an unknown route, SKU or order, and 409 for every other refusal. */
    bool is_missing =
        verdict == HF_VERDICT_UNSPECIFIED || strstr(hf_verdict_name(verdict), "_NOT_FOUND") != NULL;
    return is_missing ? MHD_HTTP_NOT_FOUND : MHD_HTTP_CONFLICT;
}

/* Sends the response, and takes ownership of `reply`. If `reply` is NULL, the body holds the
 * verdict's name. */
static enum MHD_Result respond(struct MHD_Connection *connection, hf_verdict verdict, json_t *reply)
{
    if (reply == NULL) {
        const char *name = verdict != 0 ? hf_verdict_name(verdict) : "no such route";
        reply = json_pack("{s:s}", verdict > 0 ? "verdict" : "error", name);
    }
    char *text = json_dumps(reply, 0);
    json_decref(reply);
    struct MHD_Response *response =
        text != NULL ? MHD_create_response_from_buffer(strlen(text), text, MHD_RESPMEM_MUST_COPY)
                     : NULL;
    free(text);
    if (response == NULL) {
        return MHD_NO;
    }
    MHD_add_response_header(response, "Content-Type", "application/json");
    enum MHD_Result queued = MHD_queue_response(connection, status_of(verdict), response);
    MHD_destroy_response(response);
    return queued;
}

struct upload {
    char bytes[MAX_BODY_BYTES];
    size_t len;
};

/* Called by libmicrohttpd after the headers, for each chunk of the body, and at the end of the
 * body. */
static enum MHD_Result on_request(void *client, struct MHD_Connection *connection, const char *path,
                                  const char *method, const char *version, const char *part,
                                  size_t *part_len, void **state)
{
    (void)version;
    struct upload *upload = *state;
    if (upload == NULL) {
        *state = calloc(1, sizeof *upload);
        return *state != NULL ? MHD_YES : MHD_NO;
    }
    if (*part_len > MAX_BODY_BYTES - upload->len) {
        return MHD_NO;
    }
    if (*part_len > 0) {
        memcpy(upload->bytes + upload->len, part, *part_len);
        upload->len += *part_len;
        *part_len = 0;
        return MHD_YES;
    }
    json_t *body = json_loadb(upload->bytes, upload->len, 0, NULL);
    json_t *reply = NULL;
    hf_verdict verdict = route(client, method, path, body, &reply);
    json_decref(body);
    return respond(connection, verdict, reply);
}

static void on_completed(void *user, struct MHD_Connection *connection, void **state,
                         enum MHD_RequestTerminationCode reason)
{
    (void)user, (void)connection, (void)reason;
    free(*state);
}

int main(void)
{
    const char *endpoints = getenv("HOLDFAST_ENDPOINTS");
    const char *port = getenv("PORT");
    hf_options options;
    hf_options_init(&options);
    options.endpoints = endpoints != NULL ? endpoints : options.endpoints;
    hf_client *client = hf_client_open(&options); /* one client serves all threads */
    if (client == NULL) {
        fprintf(stderr, "%s\n", hf_last_error());
        return 1;
    }

    struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
        .sin_port = htons((uint16_t)strtoul(port != NULL ? port : "8080", NULL, 10)),
    };
    struct MHD_Daemon *server = MHD_start_daemon(
        MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_THREAD_PER_CONNECTION | MHD_USE_ERROR_LOG, 0,
        NULL, NULL, on_request, client, MHD_OPTION_SOCK_ADDR, &address, MHD_OPTION_NOTIFY_COMPLETED,
        on_completed, NULL, MHD_OPTION_END);
    if (server == NULL) {
        hf_client_close(client);
        return 1;
    }
    printf("listening on http://127.0.0.1:%u\n",
           MHD_get_daemon_info(server, MHD_DAEMON_INFO_BIND_PORT)->port);
    fflush(stdout);
    for (;;) {
        pause();
    }
}
