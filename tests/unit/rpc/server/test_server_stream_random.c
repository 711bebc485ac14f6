/*
 * test_server_stream_random.c - streams under random readers, handlers, clocks and ends, from
 * seeds: what arrives is what was sent, in order and without a gap; OK means all of it; and nothing
 * is held beyond the bound, or for ever.
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/random.h"
#include "last_seed.h"
#include "server/server_stream.h"
#include "session_fixture.h"

enum { STREAMS = 12, MESSAGE_BYTES = 50, STREAM_BYTES = 2000 };

struct world {
    struct fixture *fixture;
    struct random random;
    struct peer_stream *peers[STREAMS];
    size_t sent[STREAMS]; /* messages that were taken */
    size_t ended_ok;      /* in all */
    size_t ended;
};

static uint64_t below(struct world *world, uint64_t bound)
{
    return random_next(&world->random) % bound;
}

static void send_some(struct world *world, size_t i)
{
    char message[MESSAGE_BYTES + 1];
    struct rpc_call *call = world->fixture->streams[i];
    for (uint64_t left = below(world, 60); call != NULL && left > 0; left--) {
        snprintf(message, sizeof message, "%0*zu", MESSAGE_BYTES, world->sent[i]);
        if (!rpc_call_send(call, bytes_of(message, MESSAGE_BYTES))) {
            return;
        }
        world->sent[i]++;
    }
}

static void end_one(struct world *world, size_t i)
{
    struct rpc_call *call = world->fixture->streams[i];
    world->fixture->streams[i] = NULL;
    if (call != NULL && below(world, 2) == 0) {
        rpc_call_end(call);
    } else if (call != NULL) {
        rpc_call_fail(call, RPC_ABORTED, "enough");
    }
}

static void read_some(struct world *world, size_t i)
{
    int bytes = (int)(1 + below(world, below(world, 2) == 0 ? 3 : 3000));
    nghttp2_session *h2 = world->fixture->peer->h2;
    nghttp2_submit_window_update(h2, NGHTTP2_FLAG_NONE, world->peers[i]->id, bytes);
    nghttp2_submit_window_update(h2, NGHTTP2_FLAG_NONE, 0, bytes);
}

static void check_stream(struct world *world, size_t i)
{
    const struct peer_stream *peer = world->peers[i];
    const size_t framed = GRPC_PREFIX_BYTES + MESSAGE_BYTES;
    char message[MESSAGE_BYTES + 1];
    assert_true(peer->data.len <= world->sent[i] * framed);
    for (size_t k = 0; (k + 1) * framed <= peer->data.len; k++) {
        snprintf(message, sizeof message, "%0*zu", MESSAGE_BYTES, k);
        assert_memory_equal(peer->data.data + k * framed + GRPC_PREFIX_BYTES, message,
                            MESSAGE_BYTES);
    }
    if (peer->ended) {
        const char *status = peer_header(peer, "grpc-status");
        world->ended++;
        assert_true(status[0] != '\0');
        if (strcmp(status, "0") == 0) {
            world->ended_ok++;
            assert_int_equal(peer->data.len, world->sent[i] * framed);
        }
    }
}

static void act(struct world *world)
{
    struct fixture *fixture = world->fixture;
    size_t i = (size_t)below(world, STREAMS);
    uint64_t what = below(world, 100);
    if (what < 40) {
        send_some(world, i);
    } else if (what < 80) {
        read_some(world, i);
    } else if (what < 83) {
        end_one(world, i);
    } else if (what < 84) {
        peer_reset(fixture->peer, world->peers[i], NGHTTP2_CANCEL);
    } else if (what < 90) {
        fixture->registry->now_ms += below(world, 40);
        call_registry_expire(fixture->registry);
    } else {
        pump(fixture);
    }
    const struct rpc_server_stats *stats = &fixture->registry->stats;
    assert_true(stats->stream_bytes <= stats->streams * STREAM_BYTES);
}

static void run_seed(uint64_t seed, struct world *world)
{
    struct fixture *fixture = fixture_open(
        &(struct rpc_server_limits){.stream_bytes = STREAM_BYTES, .stall_timeout_ms = 500});
    world->fixture = fixture;
    world->random = random_sequence(seed, 0);
    peer_free(fixture->peer);
    fixture->peer = peer_new((uint32_t)(1 + below(world, 3000)), true);
    for (size_t i = 0; i < STREAMS; i++) {
        world->sent[i] = 0;
        world->peers[i] =
            send_message(fixture, "/test.Test/Stream", BYTES_LITERAL("x"),
                         i % 4 == 0 ? "grpc-timeout" : NULL, i % 4 == 0 ? "900m" : NULL);
    }
    pump(fixture);
    assert_int_equal(fixture->stream_count, STREAMS);
    for (int step = 0; step < 600; step++) {
        act(world);
    }
    if (seed % 2 == 0) {
        server_streams_stop(fixture->registry, fixture->session->calls);
    }
    /* Whatever they do, all come to an end: who reads nothing is given up. */
    for (size_t i = 0; i < STREAMS; i++) {
        end_one(world, i);
    }
    pump(fixture);
    fixture->registry->now_ms += 1000;
    call_registry_expire(fixture->registry);
    pump(fixture);
    assert_int_equal(fixture->registry->stats.streams, 0);
    for (size_t i = 0; i < STREAMS; i++) {
        check_stream(world, i);
    }
    fixture_close(fixture);
}

static void anything_may_happen_in_any_order(void **state)
{
    (void)state;
    struct world world = {0};
    for (last_seed = 1; last_seed <= 300; last_seed++) {
        run_seed(last_seed, &world);
    }
    /* It has been a fair mixture. */
    assert_true(world.ended_ok > 100 && world.ended > world.ended_ok + 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(anything_may_happen_in_any_order, tell_last_seed)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
