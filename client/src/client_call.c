/* client_call.c - allocation and state transitions of a call. See client_call.h. */
#include "client_call.h"

#include <assert.h>
#include <stdlib.h>

#include "guest.h"

#define STATE(state) (1u << (state))

/* For each state, the set of states that may follow it. */
static const unsigned TRANSITIONS[] = {
    [CALL_PREPARING] = STATE(CALL_QUEUED),
    /* A queued call ends without an attempt if the client is closed or the deadline has passed. */
    [CALL_QUEUED] = STATE(CALL_ATTEMPTING) | STATE(CALL_ENDED),
    [CALL_ATTEMPTING] = STATE(CALL_PAUSING) | STATE(CALL_ENDED),
    [CALL_PAUSING] = STATE(CALL_ATTEMPTING) | STATE(CALL_ENDED),
    [CALL_ENDED] = 0,
};

struct call *call_new(const struct reply_shape *shape, void *object)
{
    struct call *call = memory_zalloc(sizeof(*call));
    call->state = CALL_PREPARING;
    call->shape = shape;
    call->object = object;
    return call;
}

void call_free(struct call *call)
{
    assert(call->state == CALL_PREPARING || call->state == CALL_ENDED);
    guest_release(call->guest);
    buffer_free(&call->request);
    free(call->only_endpoint);
    free(call->last_failure);
    free(call);
}

void call_enter(struct call *call, enum call_state state)
{
    assert((TRANSITIONS[call->state] & STATE(state)) != 0);
    call->state = state;
}
