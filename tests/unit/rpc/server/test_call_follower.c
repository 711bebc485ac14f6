/* Who follows calls hears of each once, in order, whatever becomes of it; and nothing of others. */
#include "cmocka_all.h"

#include <stdlib.h>
#include <string.h>

#include "session_fixture.h"

/* What was heard: b(egin), r(eturned), a(nswered), e(nd). */
struct heard {
    char text[32];
    enum rpc_status status;
};

static struct heard heard;
static bool tracing_enabled;

static void hear(char what)
{
    size_t len = strlen(heard.text);
    assert_true(len + 1 < sizeof heard.text);
    heard.text[len] = what;
}

static void *begin(void *context, struct rpc_call *call)
{
    (void)context;
    assert_null(rpc_call_trace(call));
    hear('b');
    return tracing_enabled ? memory_zalloc(1) : NULL;
}

static void returned(void *context, void *trace)
{
    (void)context;
    assert_non_null(trace);
    hear('r');
}

static void answered(void *context, void *trace, const struct rpc_call_outcome *outcome)
{
    (void)context;
    assert_non_null(trace);
    heard.status = outcome->status;
    hear('a');
}

static void end(void *context, void *trace)
{
    (void)context;
    free(trace); /* once, or a sanitizer says so */
    hear('e');
}

static struct fixture *open_followed(bool is_traced)
{
    static const struct rpc_call_tracer call_tracer = {begin, returned, answered, end};
    struct fixture *fixture = fixture_open(NULL);
    fixture->registry->call_tracer = call_tracer;
    fixture->registry->tracing_enabled = true;
    heard = (struct heard){.text = ""};
    tracing_enabled = is_traced;
    return fixture;
}

static void answered_at_once(void **state)
{
    (void)state;
    struct fixture *fixture = open_followed(true);
    send_message(fixture, "/test.Test/Echo", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    assert_string_equal(heard.text, "bare");
    assert_int_equal(heard.status, RPC_OK);
    send_message(fixture, "/test.Test/Fail", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    assert_string_equal(heard.text, "barebare");
    assert_int_not_equal(heard.status, RPC_OK);
    fixture_close(fixture);
}

/* The client has heard that it is too late, and the handler is at work still. */
static void answered_over_the_handlers_head(void **state)
{
    (void)state;
    struct fixture *fixture = open_followed(true);
    struct peer_stream *stream =
        send_message(fixture, "/test.Test/Hold", BYTES_LITERAL("x"), "grpc-timeout", "1S");
    pump(fixture);
    assert_string_equal(heard.text, "br");
    fixture->registry->now_ms += 2000;
    call_registry_expire(fixture->registry);
    pump(fixture);
    assert_status(stream, "4");
    assert_string_equal(heard.text, "bra");
    assert_int_equal(heard.status, RPC_DEADLINE_EXCEEDED);
    rpc_call_reply(fixture->held[0], BYTES_LITERAL("too late"));
    fixture->held[0] = NULL;
    assert_string_equal(heard.text, "brae");
    fixture_close(fixture);
}

static void not_followed(void **state)
{
    (void)state;
    struct fixture *fixture = open_followed(false);
    send_message(fixture, "/test.Test/Echo", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    assert_string_equal(heard.text, "b");
    fixture->registry->tracing_enabled = false;
    send_message(fixture, "/test.Test/Echo", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    assert_string_equal(heard.text, "b");
    fixture_close(fixture);
}

static void a_call_that_takes_many_is_not(void **state)
{
    (void)state;
    struct fixture *fixture = open_followed(true);
    fixture->wants_first = 1;
    send_message(fixture, "/test.Test/Listen", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    assert_string_equal(heard.text, "");
    rpc_call_reply(fixture->listening, BYTES_LITERAL("heard"));
    pump(fixture);
    assert_string_equal(heard.text, "");
    fixture_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(answered_at_once),
        cmocka_unit_test(answered_over_the_handlers_head),
        cmocka_unit_test(not_followed),
        cmocka_unit_test(a_call_that_takes_many_is_not),
    };
    return cmocka_run_group_tests_name("call follower", tests, NULL, NULL);
}
