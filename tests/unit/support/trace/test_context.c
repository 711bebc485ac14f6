/* traceparent: what counts as one, and what is written. */
#include "cmocka_test.h"

#include <string.h>

#include "trace/context.h"

#define TRACE "0af7651916cd43dd8448eb211c80319c"
#define SPAN  "b7ad6b7169203331"

static bool parses(const char *text, struct trace_context *context)
{
    return trace_context_parse(bytes_of_string(text), context);
}

static void test_there_and_back(void **state)
{
    (void)state;
    struct trace_context context;
    char text[TRACE_PARENT_BYTES + 1];
    char trace_id[TRACE_ID_TEXT_BYTES + 1];
    assert_true(parses("00-" TRACE "-" SPAN "-01", &context));
    assert_true(context.is_sampled);
    assert_int_equal(context.trace_id[0], 0x0a);
    assert_int_equal(context.span_id[7], 0x31);
    trace_context_format(&context, text);
    assert_string_equal(text, "00-" TRACE "-" SPAN "-01");
    trace_id_format(&context, trace_id);
    assert_string_equal(trace_id, TRACE);
    assert_true(parses("00-" TRACE "-" SPAN "-02", &context));
    assert_false(context.is_sampled);
    trace_context_format(&context, text);
    assert_string_equal(text, "00-" TRACE "-" SPAN "-00");
}

static void test_later_versions(void **state)
{
    (void)state;
    struct trace_context context;
    assert_true(parses("01-" TRACE "-" SPAN "-01", &context));
    assert_true(parses("cc-" TRACE "-" SPAN "-01-what-the-future-holds", &context));
    assert_false(parses("cc-" TRACE "-" SPAN "-01.what", &context));
    assert_false(parses("ff-" TRACE "-" SPAN "-01", &context));
}

static void test_what_is_none(void **state)
{
    (void)state;
    static const char *const texts[] = {
        "",
        "00",
        "00-" TRACE "-" SPAN "-0",
        "00-" TRACE "-" SPAN "-01-more",
        "00-" TRACE "-" SPAN "-0x",
        "00_" TRACE "-" SPAN "-01",
        "0g-" TRACE "-" SPAN "-01",
        "00-0AF7651916CD43DD8448EB211C80319C-" SPAN "-01",
        "00-00000000000000000000000000000000-" SPAN "-01",
        "00-" TRACE "-0000000000000000-01",
    };
    struct trace_context context;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (parses(texts[i], &context)) {
            fail_msg("'%s' is no traceparent", texts[i]);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_there_and_back),
        cmocka_unit_test(test_later_versions),
        cmocka_unit_test(test_what_is_none),
    };
    return cmocka_run_group_tests_name("trace context", tests, NULL, NULL);
}
