/*
 * wire.h - messages of services whose .proto files are not ours, written and read field by field.
 */
#ifndef TEST_INTEROP_WIRE_H
#define TEST_INTEROP_WIRE_H

#include "wire_fields.h"
#include "wire_write.h"

static inline void put_bytes(struct buffer *out, uint32_t id, struct bytes value)
{
    wire_put_tag(out, id, WIRE_BYTES);
    wire_put_varint(out, value.len);
    buffer_append_bytes(out, value);
}

static inline void put_number(struct buffer *out, uint32_t id, uint64_t value)
{
    wire_put_tag(out, id, WIRE_VARINT);
    wire_put_varint(out, value);
}

/* A message within: what is put until its end belongs to it. */
static inline size_t begin_part(struct buffer *out, uint32_t id)
{
    wire_put_tag(out, id, WIRE_BYTES);
    return wire_begin_delimited(out);
}

/* The last record of the field. False: there is none. */
static inline bool find_field(struct bytes message, uint32_t id, struct wire_record *found)
{
    struct wire_record record;
    bool is_there = false;
    while (wire_take_record(&message, &record)) {
        if (record.id == id) {
            *found = record;
            is_there = true;
        }
    }
    return is_there;
}

static inline uint64_t number_of(struct bytes message, uint32_t id)
{
    struct wire_record found;
    return find_field(message, id, &found) ? found.value : 0;
}

static inline struct bytes part_of(struct bytes message, uint32_t id)
{
    struct wire_record found;
    return find_field(message, id, &found) ? found.part : (struct bytes){NULL, 0};
}

#endif
