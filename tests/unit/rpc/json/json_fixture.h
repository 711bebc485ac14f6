/*
 * json_fixture.h - a message in JSON, and what becomes of it.
 */
#ifndef TESTS_JSON_FIXTURE_H
#define TESTS_JSON_FIXTURE_H

#include "cmocka_all.h"

#include <stdio.h>
#include <string.h>

#include "everything.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "message_json.h"

/* The text, read and written again: so it shows what was read, and each key that there is. */
static inline void assert_read_as(const ProtobufCMessageDescriptor *type, const char *json,
                                  const char *expected)
{
    struct buffer wire = {0};
    struct buffer again = {0};
    struct error error;
    if (!message_from_json(type, bytes_of_string(json), &wire, &error) ||
        !message_to_json(type, buffer_bytes(&wire), &again, &error)) {
        fail_msg("%s: %s", json, error.text);
    }
    buffer_append(&again, "", 1);
    assert_string_equal((const char *)again.data, expected);
    buffer_free(&wire);
    buffer_free(&again);
}

/* Nothing is appended, and the error is this one. */
static inline void assert_not_read(const ProtobufCMessageDescriptor *type,
                                   const struct json_requirement *needs, struct bytes json,
                                   const char *expected)
{
    struct buffer wire = {0};
    struct error error = {.text = "no error"};
    buffer_append(&wire, "before", 6);
    bool good =
        message_from_json_checked(type, &(struct json_rules){.needs = needs}, json, &wire, &error);
    assert_string_equal(error.text, expected);
    assert_false(good);
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    assert_int_equal(wire.len, 6);
    buffer_free(&wire);
}

#endif
