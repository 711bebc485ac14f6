/*
 * shop_commands.c - sends a shop's commands, and tracks those with an unknown outcome.
 *
 * A command that gets a response needs no tracking. A command with an unknown outcome is "in
 * doubt". The client saves it in a list, and resolves it before sending anything else.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "shop_internal.h"

/* ---- commands in doubt ---- */

static struct shop_client *shop_client_of(struct shop *shop, uint32_t client_number)
{
    assert(client_number < shop->options.client_count);
    return &shop->clients[client_number];
}

/* Appends an empty entry to the client's commands in doubt. The list cannot overflow, because a
 * client resolves these commands before it sends new ones. */
static struct unresolved_command *add_unresolved(struct shop *shop, uint32_t client_number)
{
    struct shop_client *shop_client = shop_client_of(shop, client_number);
    assert(shop_client->unresolved_count < UNRESOLVED_MAX);
    struct unresolved_command *unresolved_command =
        &shop_client->unresolved[shop_client->unresolved_count++];
    *unresolved_command = (struct unresolved_command){0};
    return unresolved_command;
}

enum client_outcome shop_request(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order, hf_request request)
{
    request.command.order_id = order->id;
    enum client_outcome outcome = client_request(client, &request, NULL);
    if (outcome == CLIENT_UNKNOWN) {
        struct unresolved_command *unresolved_command = add_unresolved(shop, client_number);
        unresolved_command->order = order->number;
        unresolved_command->creates_order =
            request.command.kind == HF_RESERVE || request.command.kind == HF_DEDUCT_NOW;
    }
    return outcome;
}

enum client_outcome shop_command(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order, hf_command command)
{
    hf_request request = HF_REQUEST(command.kind);
    request.command = command;
    return shop_request(shop, client, client_number, order, request);
}

static bool has_response(enum client_outcome outcome)
{
    return outcome == CLIENT_OK || outcome == CLIENT_REFUSED;
}

/*
 * Tries to resolve a command in doubt by releasing or reading its order. Returns true if there was
 * a response.
 *
 * If the command creates the order, as a Reserve does, a Release is chosen more often than a read.
 * A read that does not find the order proves nothing, because the Reserve may still arrive. A
 * Release leaves a record that blocks the late Reserve.
 */
static bool resolve_order(struct shop *shop, struct client *client,
                          struct unresolved_command *unresolved_command)
{
    struct shop_order order;
    shop_order(shop, unresolved_command->order, &order);
    uint32_t release_permille = unresolved_command->creates_order ? 700 : 300;
    if (!unresolved_command->must_read_first &&
        draw_permille(client_random(client), release_permille)) {
        hf_command release = {.kind = HF_RELEASE, .order_id = order.id};
        enum client_outcome outcome = client_command(client, &release, NULL);
        /* If this Release also has an unknown outcome, send only reads from now on. */
        unresolved_command->must_read_first = outcome == CLIENT_UNKNOWN;
        return has_response(outcome);
    }
    return has_response(client_read_order(client, order.id, NULL, NULL));
}

static enum client_outcome send_saved(struct client *client,
                                      const struct saved_request *saved_request)
{
    if (saved_request->count > 1) {
        return client_batch(client, saved_request->requests, saved_request->count,
                            saved_request->id, NULL);
    }
    hf_request request = saved_request->requests[0];
    request.command.request_id = saved_request->id;
    return client_request(client, &request, NULL);
}

/* Resends the saved request, and returns true if there was a response. If a retry also has an
 * unknown outcome, later calls of this function only probe the cluster, by reading SKU 0, until it
 * responds again. That keeps unknown outcomes from piling up during an outage. */
static bool resolve_by_retry(const struct shop *shop, struct client *client,
                             struct unresolved_command *unresolved_command)
{
    if (unresolved_command->must_read_first) {
        unresolved_command->must_read_first =
            !has_response(shop_read_all_warehouses(shop, client, 0));
        return false;
    }
    enum client_outcome outcome = send_saved(client, &unresolved_command->saved_request);
    unresolved_command->must_read_first = outcome == CLIENT_UNKNOWN;
    return has_response(outcome);
}

bool shop_resolve_in_doubt(struct shop *shop, struct client *client, uint32_t client_number)
{
    struct shop_client *shop_client = shop_client_of(shop, client_number);
    if (shop_client->unresolved_count == 0) {
        return false;
    }
    struct unresolved_command *unresolved_command =
        &shop_client->unresolved[shop_client->unresolved_count - 1];
    bool is_resolved = unresolved_command->order != 0
                           ? resolve_order(shop, client, unresolved_command)
                           : resolve_by_retry(shop, client, unresolved_command);
    if (is_resolved) {
        shop_client->unresolved_count--;
    }
    return true;
}

/* ---- commands ---- */

enum client_outcome shop_reserve(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order)
{
    hf_command reserve = {.kind = HF_RESERVE,
                          .lines = order->lines,
                          .line_count = order->line_count,
                          .ttl_ms = shop->shape.ttl_ms};
    return shop_command(shop, client, client_number, order, reserve);
}

enum client_outcome shop_deduct(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order)
{
    return shop_command(shop, client, client_number, order, (hf_command){.kind = HF_DEDUCT});
}

enum client_outcome shop_release(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order)
{
    return shop_command(shop, client, client_number, order, (hf_command){.kind = HF_RELEASE});
}

enum client_outcome shop_return(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order)
{
    hf_request request = HF_REQUEST(HF_RETURN_ORDER);
    request.all = true;
    return shop_request(shop, client, client_number, order, request);
}

enum client_outcome shop_edit(struct shop *shop, struct client *client, uint32_t client_number,
                              const struct shop_order *order, const struct shop_order *desired,
                              int64_t ttl_ms)
{
    hf_request edit = HF_REQUEST(HF_RESERVE);
    edit.set_lines = true;
    edit.command.lines = desired->lines;
    edit.command.line_count = desired->line_count;
    edit.command.ttl_ms = ttl_ms;
    return shop_request(shop, client, client_number, order, edit);
}

enum client_outcome shop_cancel(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order)
{
    return shop_command(shop, client, client_number, order, (hf_command){.kind = HF_CANCEL});
}

enum client_outcome shop_sell(struct shop *shop, struct client *client, uint32_t client_number,
                              const struct shop_order *order)
{
    hf_command sale = {
        .kind = HF_DEDUCT_NOW, .lines = order->lines, .line_count = order->line_count};
    return shop_command(shop, client, client_number, order, sale);
}

static hf_line random_partial_line(struct client *client, const struct shop_order *order)
{
    struct random *random = client_random(client);
    hf_line line = order->lines[draw_below(random, order->line_count)];
    line.quantity = 1 + draw_below(random, (uint32_t)line.quantity);
    return line;
}

enum client_outcome shop_deduct_part(struct shop *shop, struct client *client,
                                     uint32_t client_number, const struct shop_order *order,
                                     bool final)
{
    hf_line line = random_partial_line(client, order);
    hf_command deduct = {.kind = HF_DEDUCT, .lines = &line, .line_count = 1, .final = final};
    return shop_command(shop, client, client_number, order, deduct);
}

enum client_outcome shop_release_part(struct shop *shop, struct client *client,
                                      uint32_t client_number, const struct shop_order *order)
{
    hf_line line = random_partial_line(client, order);
    hf_command release = {.kind = HF_RELEASE, .lines = &line, .line_count = 1};
    return shop_command(shop, client, client_number, order, release);
}

/* Returns a pointer to the field that holds the request's transfer_id, count_id or order_id. */
static const char **id_field_of(hf_request *request)
{
    if (request->transfer_id != NULL) {
        return &request->transfer_id;
    }
    if (request->count_id != NULL) {
        return &request->count_id;
    }
    return &request->command.order_id;
}

/* Copies the requests into `saved_request`, including their ids, lines and settings. */
static void save_request(struct saved_request *saved_request, const hf_request *requests,
                         uint32_t count)
{
    saved_request->count = count;
    for (uint32_t i = 0; i < count; i++) {
        hf_request *request = &saved_request->requests[i];
        *request = requests[i];
        assert(request->command.line_count <= SHOP_LINES);
        for (size_t k = 0; k < request->command.line_count; k++) {
            saved_request->lines[i][k] = request->command.lines[k];
        }
        request->command.lines = saved_request->lines[i];
        /* Only one setting is copied. Its name is a static string, which needs no copy. */
        if (request->setting_count != 0) {
            saved_request->settings[i] = request->settings[0];
            request->settings = &saved_request->settings[i];
        }
        const char **name = id_field_of(request);
        if (*name != NULL) {
            snprintf(saved_request->names[i], SHOP_NAME, "%s", *name);
            *name = saved_request->names[i];
        }
    }
}

enum client_outcome shop_send_requests(struct shop *shop, struct client *client,
                                       uint32_t client_number, const hf_request *requests,
                                       uint32_t count, const char *request_id)
{
    struct shop_client *shop_client = shop_client_of(shop, client_number);
    /* Save the request as if it were in doubt, and send the saved copy. A retry is then
     * identical. */
    struct unresolved_command *unresolved_command = add_unresolved(shop, client_number);
    assert(count >= 1 && count <= SHOP_PARTS);
    if (request_id != NULL) {
        snprintf(unresolved_command->saved_request.id, SHOP_NAME, "%s", request_id);
    } else {
        snprintf(unresolved_command->saved_request.id, SHOP_NAME,
                 "a%" PRIx64 "%s-%" PRIu32 "-%" PRIu32, shop->options.seed, shop->part,
                 client_number, ++shop_client->requests);
    }
    save_request(&unresolved_command->saved_request, requests, count);
    enum client_outcome outcome = send_saved(client, &unresolved_command->saved_request);
    if (outcome != CLIENT_UNKNOWN) {
        shop_client->unresolved_count--; /* not in doubt, so drop the entry added above */
    }
    return outcome;
}

enum client_outcome shop_adjust(struct shop *shop, struct client *client, uint32_t client_number,
                                uint32_t sku, int64_t change, const char *request_id)
{
    hf_request adjust = HF_REQUEST(HF_ADJUST_STOCK);
    adjust.command.sku = shop_sku(shop, sku);
    adjust.command.quantity = change;
    adjust.command.reason = change > 0 ? "RECEIVE" : "DAMAGE";
    return shop_send_requests(shop, client, client_number, &adjust, 1, request_id);
}

/* ---- open orders ---- */

bool shop_keep_open(struct shop *shop, uint32_t client_number, const struct shop_order *order,
                    int64_t due_ns)
{
    struct shop_client *shop_client = shop_client_of(shop, client_number);
    if (shop_client->open_count == shop->shape.max_open) {
        return false;
    }
    shop_client->open[shop_client->open_count].order = order->number;
    shop_client->open[shop_client->open_count].due_ns = due_ns;
    shop_client->open_count++;
    return true;
}

bool shop_take_open(struct shop *shop, uint32_t client_number, struct shop_order *order,
                    int64_t now_ns)
{
    struct shop_client *shop_client = shop_client_of(shop, client_number);
    uint32_t first = 0;
    for (uint32_t i = 1; i < shop_client->open_count; i++) {
        if (shop_client->open[i].due_ns < shop_client->open[first].due_ns) {
            first = i;
        }
    }
    if (shop_client->open_count == 0 || shop_client->open[first].due_ns > now_ns) {
        return false;
    }
    shop_order(shop, shop_client->open[first].order, order);
    shop_client->open_count--;
    memmove(shop_client->open + first, shop_client->open + first + 1,
            (shop_client->open_count - first) * sizeof *shop_client->open);
    return true;
}
