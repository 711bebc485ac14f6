/*
 * order.c - takes one order from hold to sale with libholdfast.
 *
 *     cc order.c $(pkg-config --cflags --libs holdfast) -o order
 *     ./order 127.0.0.1:7070 order-17
 *
 * Orders two units of the SKU "mug" and one of "plate", and prints the result. Running it again
 * with the same order id does not sell them twice. Exit status: 0 sold, 1 refused, 3 unknown
 * (retry).
 */
#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>

#include <holdfast/holdfast.h> /* the library's only header */

/* Creates a SKU with 100 units on hand, unless it already exists. */
static hf_verdict create_stock(hf_client *client, const char *sku)
{
    /* Omitted fields are zero, which selects the default. */
    hf_request request = HF_REQUEST(HF_SET_STOCK);
    request.command.sku = sku;
    request.command.has_expected_version = true; /* compare and set */
    request.command.expected_version = 0;        /* 0: only if the stock level does not exist */
    request.command.reason = "EXAMPLE";
    /* The last two arguments are the call options and the result. Both may be NULL. */
    hf_verdict verdict = hf_set_on_hand(client, &request, 100, NULL, NULL);
    /* The return value is the verdict. An existing stock level is fine here. */
    return verdict == HF_ALREADY_EXISTS ? HF_OK : verdict;
}

/* A stand-in for a payment service. The hold lasts until its TTL expires. */
static bool pay(const char *order_id)
{
    printf("%s: paid\n", order_id);
    return true;
}

/* Prints the lines that could not be fulfilled. */
static void print_refusal(const hf_result *result)
{
    printf("not held: %s\n", result->message);
    for (size_t i = 0; i < result->failed_line_count; i++) {
        const hf_failed_line *line = &result->failed_lines[i];
        printf("  %s: %" PRId64 " wanted, %" PRId64 " available\n", line->sku, line->requested,
               line->available);
    }
}

/* Returns the verdict that matches the order's current state. A repeated Reserve returns the first
 * result again, so it can be HF_OK although the order has since been sold, released or expired. */
static hf_verdict current_verdict(const hf_result *result)
{
    if (result->verdict != HF_OK) {
        return result->verdict;
    }
    switch (result->order_state) {
    case HF_STATE_DEDUCTED:
        return HF_ORDER_DEDUCTED;
    case HF_STATE_RELEASED:
        return HF_ORDER_RELEASED;
    case HF_STATE_EXPIRED:
        return HF_ORDER_EXPIRED;
    case HF_STATE_RETURNED:
        return HF_ORDER_RETURNED;
    default:
        return HF_OK;
    }
}

/* Places a hold, takes the payment and completes the sale. */
static hf_verdict sell(hf_client *client, const char *order_id)
{
    /* SKU, warehouse, quantity. */
    const hf_line lines[] = {{"mug", 1, 2}, {"plate", 1, 1}};

    /* Holds both lines or none, for 15 minutes. Reserve is idempotent by order id, so retries and
     * repeated runs hold the units only once. */
    hf_result *result = NULL;
    hf_verdict verdict = hf_reserve(client, order_id, lines, 2, INT64_C(900000), &result);
    /* A positive verdict is the ledger's decision. A negative one is an error. */
    verdict = verdict > 0 ? current_verdict(result) : verdict;
    if (verdict == HF_ORDER_DEDUCTED) { /* sold by an earlier run: do not charge again */
        printf("%s: sold already\n", order_id);
        hf_free(result); /* free every returned object with hf_free */
        return HF_OK;
    }
    if (verdict != HF_OK) {
        print_refusal(result);
        hf_free(result);
        return verdict;
    }
    printf("%s: held%s\n", order_id, result->replayed ? " (by an earlier run)" : "");
    hf_free(result);

    /* The payment failed: release the hold. If the release fails, the hold expires anyway. */
    if (!pay(order_id)) {
        verdict = hf_release(client, order_id, NULL);
        return verdict == HF_OK ? HF_ORDER_RELEASED : verdict;
    }

    /* The payment succeeded: turn the hold into a sale. */
    verdict = hf_deduct(client, order_id, NULL);
    printf("%s: %s\n", order_id, verdict == HF_OK ? "sold" : hf_verdict_text(verdict));
    return verdict;
}

/* Prints a stock level. Reads are linearizable: they reflect every completed command. */
static void print_stock(hf_client *client, const char *sku)
{
    hf_stock_list *list = NULL;
    if (hf_get_stock(client, sku, 1, NULL, &list) == HF_OK) {
        const hf_stock *stock = &list->items[0].stock;
        printf("%s: %" PRId64 " on hand, %" PRId64 " held, %" PRId64 " available\n", sku,
               stock->on_hand, stock->reserved, stock->available);
    }
    /* The list is allocated even if the read fails. */
    hf_free(list);
}

int main(int argc, char **argv)
{
    if (argc != 3) {
        fprintf(stderr, "usage: %s host:port,host:port,... ORDER\n", argv[0]);
        return 2;
    }

    hf_options options;
    hf_options_init(&options);       /* sets every field to its default */
    options.endpoints = argv[1];     /* any nodes of the cluster; the client finds the leader */
    options.timeout_ms = 5000;       /* per call, including retries */
    options.actor = "order-example"; /* recorded in the history */

    /* One thread-safe client serves the whole process. It connects on demand. */
    hf_client *client = hf_client_open(&options);
    if (client == NULL) {
        fprintf(stderr, "%s\n", hf_last_error());
        return 2;
    }

    hf_verdict verdict = create_stock(client, "mug");
    if (verdict == HF_OK) {
        verdict = create_stock(client, "plate");
    }
    if (verdict == HF_OK) {
        verdict = sell(client, argv[2]);
    }
    if (verdict == HF_OK) {
        print_stock(client, "mug");
        print_stock(client, "plate");
    }

    /* Positive verdicts are the ledger's decisions, and negative ones are errors. */
    if (verdict != HF_OK) {
        fprintf(stderr, "%s: %s\n", hf_verdict_name(verdict), hf_verdict_text(verdict));
    }
    hf_client_close(client);
    return verdict == HF_OK ? 0 : verdict > 0 ? 1 : 3;
}
