/*
 * encode.c - helpers for the generated encoders of reads. They check only pointers and counts, and
 * leave all other validation to the node. Commands are encoded in encode_command.c.
 */
#include "encode.h"

#include "holdfast/v1/cluster.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"

static_assert((int)HF_LINEARIZABLE == HOLDFAST__V1__CONSISTENCY__LINEARIZABLE, "ledger.proto");
static_assert((int)HF_STALE == HOLDFAST__V1__CONSISTENCY__STALE, "");

bool encode_copy_sized(void *copy, size_t size, const void *given, size_t given_size,
                       struct error *error)
{
    /* A program built for a newer library passes a larger struct. Accept it only if the fields that
     * this library does not know are all zero. */
    for (size_t i = size; i < given_size; i++) {
        if (((const char *)given)[i] != 0) {
            return error_set(error,
                             "a field is set that this library (%s) does not support; the program "
                             "was built for a newer version",
                             hf_version());
        }
    }
    memcpy(copy, given, given_size < size ? given_size : size);
    return true;
}

bool encode_check_page(uint32_t page_size, struct error *error)
{
    return page_size <= LIMIT_PAGE_ROWS ||
           error_set(error, "page_size is %u; the maximum is %d", page_size, LIMIT_PAGE_ROWS);
}

bool encode_check_list(const char *name, const void *items, size_t count, struct error *error)
{
    if (count > LIMIT_QUERY_ITEMS) {
        return error_set(error, "%zu %s; the maximum is %d", count, name, LIMIT_QUERY_ITEMS);
    }
    return count == 0 || items != NULL || error_set(error, "%s is NULL", name);
}

bool put_line_list(struct message *message, uint32_t number, const char *name, const hf_line *lines,
                   size_t count, struct error *error)
{
    if (!encode_check_list(name, lines, count, error) || !encode_check_lines(lines, count, error)) {
        return false;
    }
    put_lines(message, number, lines, count);
    return true;
}

bool put_stock_key_list(struct message *message, uint32_t number, const char *name,
                        const hf_stock_key *keys, size_t count, struct error *error)
{
    if (!encode_check_list(name, keys, count, error)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (keys[i].sku == NULL) {
            return error_set(error, "%s[%zu]: sku is NULL", name, i);
        }
        /* A key has the same encoding as a line without a quantity. */
        put_lines(message, number, &(hf_line){keys[i].sku, keys[i].warehouse, 0}, 1);
    }
    return true;
}

bool put_lot_key_list(struct message *message, uint32_t number, const char *name,
                      const hf_lot_key *keys, size_t count, struct error *error)
{
    if (!encode_check_list(name, keys, count, error)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        size_t start_offset = begin_part(message, number);
        put_text(message, 1, keys[i].sku);
        put_text(message, 2, keys[i].lot);
        end_part(message, start_offset);
    }
    return true;
}

bool put_purchase_limit_list(struct message *message, uint32_t number, const char *name,
                             const hf_purchase_limit *limits, size_t count, struct error *error)
{
    if (!encode_check_list(name, limits, count, error)) {
        return false;
    }
    put_purchase_limits(message, number, limits, count);
    return true;
}

bool put_text_list(struct message *message, uint32_t number, const char *name,
                   const char *const *texts, size_t count, struct error *error)
{
    if (!encode_check_list(name, (const void *)texts, count, error)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (texts[i] == NULL) {
            return error_set(error, "%s[%zu] is NULL", name, i);
        }
        put_any_text(message, number, texts[i]);
    }
    return true;
}

bool put_u32_list(struct message *message, uint32_t number, const char *name,
                  const uint32_t *values, size_t count, struct error *error)
{
    if (!encode_check_list(name, values, count, error)) {
        return false;
    }
    put_u32s(message, number, values, count);
    return true;
}

/* Returns the protobuf field number of the field with this name. */
static uint32_t number_of(const ProtobufCMessageDescriptor *descriptor, const char *field)
{
    return protobuf_c_message_descriptor_get_field_by_name(descriptor, field)->id;
}

bool encode_read(struct buffer *out, const struct read_method *method, const void *request,
                 const hf_call_options *options, struct error *error)
{
    struct message message = {out, 0};
    if (options != NULL && options->consistency != HF_LINEARIZABLE &&
        options->consistency != HF_STALE && options->consistency < HF_BOUNDED) {
        return error_set(error,
                         "consistency is %d; expected HF_LINEARIZABLE, HF_STALE or hf_max_age(ms)",
                         (int)options->consistency);
    }
    if (!method->encode(&message, request, error)) {
        buffer_clear(out);
        return false;
    }
    if (options != NULL) {
        put_number(&message, number_of(method->descriptor, "consistency"),
                   options->consistency == HF_STALE ? HF_STALE : HF_LINEARIZABLE);
        put_number(&message, number_of(method->descriptor, "min_log_index"),
                   options->min_log_index);
    }
    return message_fits(&message, error);
}

hf_consistency hf_max_age(int64_t ms)
{
    return ms >= 1 && ms <= LIMIT_SUMMARY_AGE_MS ? (hf_consistency)(HF_BOUNDED + ms) : HF_BOUNDED;
}

bool encode_max_age(struct buffer *out, const struct read_method *method, const void *request,
                    int64_t max_age_ms, struct error *error)
{
    if (max_age_ms < 1 || max_age_ms > LIMIT_SUMMARY_AGE_MS) {
        return error_set(error, "the argument of hf_max_age must be 1 to %d", LIMIT_SUMMARY_AGE_MS);
    }
    if (method->descriptor == &holdfast__v1__get_report_request__descriptor &&
        ((const hf_v1_get_report_request *)request)->max_age_ms != 0) {
        return error_set(error, "both max_age_ms and hf_max_age are given; use only one");
    }
    struct message message = {out, out->len};
    put_time(&message, number_of(method->descriptor, "max_age"), max_age_ms);
    return message_fits(&message, error);
}

void encode_verify(struct buffer *out, uint64_t at_index)
{
    put_number(&(struct message){out, 0},
               number_of(&holdfast__v1__verify_request__descriptor, "at_index"), at_index);
}
