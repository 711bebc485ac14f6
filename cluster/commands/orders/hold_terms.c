/* hold_terms.c - see hold_terms.h. */
#include "hold_terms.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#include "base/limits.h"
#include "files/cell_time.h"

/* An order's sales channel and purchase limits, as read from a file of holds. */
struct hold_terms {
    char *channel;
    char *limits_cell;         /* as it is in the file */
    hf_purchase_limit *limits; /* each owns its key and SKU */
    size_t limit_count;
};

static char *copy_text(struct bytes text)
{
    char *copy = memory_zalloc(text.len + 1);
    if (text.len > 0) {
        memcpy(copy, text.data, text.len);
    }
    return copy;
}

/* Parses one purchase limit and adds it to `terms`. A limit that has already ended is skipped.
 * Returns false if the limit is invalid. */
static bool add_limit(struct hold_terms *terms, json_t *object, int64_t now_ms)
{
    const char *key;
    const char *until;
    const char *sku = "";
    json_int_t maximum;
    int64_t until_ms;
    struct error ignored;
    /* In the format, "s?s" makes the SKU optional, and "!" rejects unknown members. */
    if (json_unpack(object, "{s:s, s:I, s:s, s?s !}", "key", &key, "maximum", &maximum, "until",
                    &until, "sku", &sku) != 0 ||
        !cell_time(bytes_of_string(until), &until_ms, &ignored)) {
        return false;
    }
    if (*key == '\0' || strlen(key) > LIMIT_PURCHASE_KEY_BYTES || strlen(sku) > LIMIT_ID_BYTES ||
        maximum < 0 || maximum > LIMIT_QUANTITY) {
        return false;
    }
    if (until_ms > now_ms) {
        terms->limits[terms->limit_count++] = (hf_purchase_limit){.key = memory_strdup(key),
                                                                  .maximum = maximum,
                                                                  .until_ms = until_ms,
                                                                  .sku = memory_strdup(sku)};
    }
    return true;
}

static bool parse_limits(struct hold_terms *terms, int64_t now_ms)
{
    json_t *array = json_loads(terms->limits_cell, JSON_REJECT_DUPLICATES, NULL);
    size_t count = json_array_size(array);
    bool is_valid = json_is_array(array) && count <= LIMIT_PURCHASE_LIMITS;
    if (is_valid && count > 0) {
        terms->limits = memory_alloc(count * sizeof *terms->limits);
    }
    for (size_t i = 0; is_valid && i < count; i++) {
        is_valid = add_limit(terms, json_array_get(array, i), now_ms);
    }
    json_decref(array);
    return is_valid;
}

bool hold_terms_read(struct hold_terms **terms, const struct table_file *file,
                     struct terms_columns columns, int64_t now_ms, struct error *error)
{
    struct bytes channel = table_file_free_text(file, columns.channel);
    struct bytes limits = table_file_text(file, columns.limits);
    *terms = NULL;
    if (channel.len == 0 && limits.len == 0) {
        return true;
    }
    *terms = memory_alloc(sizeof **terms);
    **terms = (struct hold_terms){.channel = copy_text(channel), .limits_cell = copy_text(limits)};
    if (channel.len > LIMIT_CHANNEL_BYTES) {
        return table_file_refuse(file, columns.channel, error, "is longer than %d bytes",
                                 LIMIT_CHANNEL_BYTES);
    }
    return limits.len == 0 || parse_limits(*terms, now_ms) ||
           table_file_refuse(file, columns.limits, error,
                             "is not a valid list of limits, such as [{\"key\": \"c-17\", "
                             "\"maximum\": 2, \"until\": \"2026-11-20T18:00:00Z\"}]");
}

static const char *channel_of(const struct hold_terms *terms)
{
    return terms != NULL ? terms->channel : "";
}

bool hold_terms_check_row(const struct hold_terms *terms, const struct table_file *file,
                          struct terms_columns columns, struct error *error)
{
    static const char problem[] = "differs from the order's first row; repeat that row's value";
    struct bytes channel = bytes_of_string(channel_of(terms));
    struct bytes limits = bytes_of_string(terms != NULL ? terms->limits_cell : "");
    if (!bytes_equal(table_file_free_text(file, columns.channel), channel)) {
        return table_file_refuse(file, columns.channel, error, "%s", problem);
    }
    return bytes_equal(table_file_text(file, columns.limits), limits) ||
           table_file_refuse(file, columns.limits, error, "%s", problem);
}

void hold_terms_free(struct hold_terms *terms)
{
    if (terms == NULL) {
        return;
    }
    for (size_t i = 0; i < terms->limit_count; i++) {
        free((void *)terms->limits[i].key);
        free((void *)terms->limits[i].sku);
    }
    free(terms->limits);
    free(terms->limits_cell);
    free(terms->channel);
    free(terms);
}

void hold_terms_apply(const struct hold_terms *terms, hf_request *reserve)
{
    if (terms != NULL) {
        reserve->channel = terms->channel[0] != '\0' ? terms->channel : NULL;
        reserve->purchase_limits = terms->limit_count > 0 ? terms->limits : NULL;
        reserve->purchase_limits_count = terms->limit_count;
    }
}

void hold_terms_describe(const struct hold_terms *terms, struct buffer *out)
{
    if (terms == NULL) {
        return;
    }
    buffer_printf(out, "\nchannel %s", terms->channel);
    for (size_t i = 0; i < terms->limit_count; i++) {
        const hf_purchase_limit *limit = &terms->limits[i];
        /* The key's length shows where the key ends and the SKU begins. */
        buffer_printf(out, "\nlimit %" PRId64 " %" PRId64 " %zu %s%s", limit->maximum,
                      limit->until_ms, strlen(limit->key), limit->key, limit->sku);
    }
}

static bool has_limit(const hf_v1_order *order, const hf_purchase_limit *wanted)
{
    for (size_t i = 0; i < order->purchase_limits_count; i++) {
        const hf_v1_purchase_limit *limit = order->purchase_limits[i];
        if (strcmp(limit->key, wanted->key) == 0 && strcmp(limit->sku, wanted->sku) == 0 &&
            limit->until_ms == wanted->until_ms && limit->maximum == wanted->maximum) {
            return true;
        }
    }
    return false;
}

bool hold_terms_match(const struct hold_terms *terms, const hf_v1_order *order)
{
    if (terms == NULL) {
        return true; /* the file requires neither a channel nor limits */
    }
    bool matches = strcmp(order->channel, terms->channel) == 0;
    for (size_t i = 0; matches && i < terms->limit_count; i++) {
        matches = has_limit(order, &terms->limits[i]);
    }
    return matches;
}
