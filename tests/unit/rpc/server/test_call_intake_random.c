/*
 * test_call_intake_random.c - calls that take many messages under random clients, handlers, clocks
 * and ends, from seeds: what is heard is what was said, in order and without a gap; the end comes
 * after all of it; nothing is heard after an answer; and nothing is held beyond the bound, or for
 * ever.
 */
#include "cmocka_all.h"

#include <stdio.h>

#include "base/limits.h"
#include "base/random.h"
#include "last_seed.h"
#include "server/server_stream.h"
#include "session_fixture.h"

enum { TALKS = 10, LARGEST_MESSAGE = 3000, STALL_MS = 500 };

struct talk {
    struct world *world;
    struct peer_stream *peer;
    struct rpc_call *call; /* NULL: its handler has done with it */
    struct buffer ready;   /* what the client will say next, cut anywhere */
    size_t said;           /* messages, in `ready` or on their way */
    size_t heard;
    bool is_stream;
    bool has_ended; /* the client has said all */
    bool heard_end;
};

struct world {
    struct fixture *fixture;
    struct random random;
    struct talk talks[TALKS];
    size_t messages; /* heard, and */
    size_t ends;     /* in all */
    size_t cancelled;
};

static uint64_t below(struct world *world, uint64_t bound)
{
    return random_next(&world->random) % bound;
}

/* ---- the handler ---- */

static void answer(struct talk *talk)
{
    struct rpc_call *call = talk->call;
    talk->call = NULL;
    if (call == NULL) {
        return;
    }
    if (below(talk->world, 3) == 0) {
        rpc_call_fail(call, RPC_ABORTED, "enough");
    } else if (talk->is_stream) {
        rpc_call_end(call);
    } else {
        rpc_call_reply(call, BYTES_LITERAL("all is well"));
    }
}

static void on_message(void *context, struct rpc_call *call, struct bytes message)
{
    struct talk *talk = context;
    char number[21] = "";
    assert_ptr_equal(talk->call, call);
    assert_false(talk->heard_end);
    assert_true(message.len >= 20 && message.len <= LARGEST_MESSAGE);
    memcpy(number, message.data, 20);
    assert_int_equal(strtoull(number, NULL, 10), talk->heard);
    talk->heard++;
    talk->world->messages++;
    if (talk->is_stream && below(talk->world, 2) == 0) {
        rpc_call_send(call, message);
    }
    uint64_t what = below(talk->world, 200);
    if (what == 0) {
        answer(talk);
    } else if (what < 150) {
        rpc_call_want(call, 1 + below(talk->world, 3));
    }
}

static void on_end(void *context, struct rpc_call *call)
{
    struct talk *talk = context;
    assert_ptr_equal(talk->call, call);
    assert_true(talk->has_ended);
    assert_int_equal(talk->heard, talk->said);
    talk->heard_end = true;
    talk->world->ends++;
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    struct talk *talk = context;
    assert_ptr_equal(talk->call, call);
    talk->world->cancelled++;
    if (below(talk->world, 2) == 0) {
        answer(talk); /* else later */
    }
}

static void on_ready(void *context, struct rpc_call *call)
{
    (void)context;
    (void)call;
}

static void on_talk(void *context, struct rpc_call *call, struct bytes message)
{
    struct world *world = context;
    struct talk *talk = &world->talks[strtoul(rpc_call_metadata(call, "number"), NULL, 10)];
    assert_int_equal(message.len, 0);
    if (talk->is_stream && !rpc_call_stream(call, on_ready, talk)) {
        return;
    }
    talk->call = call;
    rpc_call_receive(call, on_message, on_end, talk);
    rpc_call_set_cancelled(call, on_cancelled, talk);
}

/* ---- the client ---- */

static void prepare_message(struct world *world, struct talk *talk)
{
    char message[LARGEST_MESSAGE + 1];
    int len = (int)(below(world, 10) == 0 ? LARGEST_MESSAGE : 20 + below(world, 100));
    snprintf(message, sizeof message, "%020zu%0*d", talk->said, len - 20, 0);
    message[len] = '\0';
    frame_message(&talk->ready, bytes_of(message, (size_t)len));
    talk->said++;
}

static void say_some(struct world *world, struct talk *talk)
{
    if (talk->has_ended || talk->peer->closed) {
        return;
    }
    for (uint64_t more = below(world, 5); more > 0; more--) {
        prepare_message(world, talk);
    }
    size_t part = (size_t)below(world, talk->ready.len + 1);
    talk->has_ended = below(world, 40) == 0;
    part = talk->has_ended ? talk->ready.len : part;
    peer_send_more(world->fixture->peer, talk->peer, bytes_of(talk->ready.data, part),
                   talk->has_ended);
    talk->ready.len -= part;
    if (talk->ready.len != 0) {
        memmove(talk->ready.data, talk->ready.data + part, talk->ready.len);
    }
}

/* ---- both ---- */

static void act(struct world *world)
{
    struct fixture *fixture = world->fixture;
    struct talk *talk = &world->talks[below(world, TALKS)];
    uint64_t what = below(world, 200);
    if (what < 80) {
        say_some(world, talk);
    } else if (what < 130 && talk->call != NULL) {
        rpc_call_want(talk->call, below(world, 20));
    } else if (what == 130) {
        answer(talk);
    } else if (what == 131 && !talk->peer->closed) {
        peer_reset(fixture->peer, talk->peer, NGHTTP2_CANCEL);
    } else if (what < 140) {
        fixture->registry->now_ms += below(world, STALL_MS / 4);
        call_registry_expire(fixture->registry);
    } else {
        assert_true(pump_in_parts(fixture, below(world, 2000)));
    }
}

static void run_seed(uint64_t seed, struct world *world)
{
    const struct rpc_method method = {
        .path = "/test.Test/Talk", .handler = on_talk, .client_streaming = true, .streams = true};
    struct fixture *fixture = fixture_open(&(struct rpc_server_limits){
        .message_bytes = LARGEST_MESSAGE, .stall_timeout_ms = STALL_MS});
    world->fixture = fixture;
    world->random = random_sequence(seed, 0);
    call_registry_add_method(fixture->registry, &method, world);
    for (size_t i = 0; i < TALKS; i++) {
        char number[10];
        snprintf(number, sizeof number, "%zu", i);
        world->talks[i] = (struct talk){.world = world, .is_stream = i % 2 == 0};
        world->talks[i].peer =
            send_raw(fixture, (struct peer_request){.path = method.path,
                                                    .keep_open = true,
                                                    .extra = {"number", number, "grpc-timeout",
                                                              i % 5 == 0 ? "2000m" : "1H"}});
    }
    for (int step = 0; step < 800; step++) {
        act(world);
    }
    if (seed % 2 == 0) {
        server_streams_stop(fixture->registry, fixture->session->calls);
        pump(fixture);
    }
    for (size_t i = 0; i < TALKS; i++) {
        answer(&world->talks[i]);
        buffer_free(&world->talks[i].ready);
    }
    pump(fixture);
    assert_int_equal(fixture->registry->stats.streams, 0);
    fixture_close(fixture);
}

static void anything_may_happen_in_any_order(void **state)
{
    (void)state;
    struct world world = {0};
    for (last_seed = 1; last_seed <= 200; last_seed++) {
        run_seed(last_seed, &world);
    }
    /* It has been a fair mixture. */
    assert_true(world.messages > 20000 && world.ends > 200 && world.cancelled > 200);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(anything_may_happen_in_any_order, tell_last_seed)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
