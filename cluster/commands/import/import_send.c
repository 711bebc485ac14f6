/*
 * import_send.c - see import_send.h.
 *
 * The happy path: each of CALLS slots fills a call with the next items, sends it, and goes on in
 * its callback until there are no more.
 * What can fail: no answer (exit status 3, 4). The first failure is kept, and each slot stops
 * after its call under way.
 */
#include "import_send.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/call_room.h"
#include "cli/completion.h"
#include "output/readable.h"

/* Calls under way at once: while one is applied, the next ones are on their way through the log. */
#define CALLS 4
/* The pace of the progress line. */
#define PROGRESS_MS 200

#define ID_BYTES 64
/* Older than any request_retention. */
#define PROBE_TIME_MS 1000

/* Under completion.lock once calls are under way. */
struct run {
    const struct sending *sending;
    struct completion completion;
    size_t next;        /* the first item that no slot has taken */
    struct buffer back; /* struct turn: what is to be sent once more, or did not fit */
    size_t settled;
    bool failed;
    hf_verdict failure_verdict;
    enum exit_code failure_code;
    struct error failure;
};

struct slot {
    struct run *run;
    size_t count;
    struct turn turns[SENDING_CALL_COMMANDS];
    hf_request requests[SENDING_CALL_COMMANDS];
    char ids[SENDING_CALL_COMMANDS][ID_BYTES];
};

/* ---- filling a call ---- */

static void give_back(struct run *run, struct turn turn)
{
    buffer_append(&run->back, &turn, sizeof turn);
}

static bool take_turn(struct run *run, struct turn *turn)
{
    if (run->back.len > 0) {
        run->back.len -= sizeof *turn;
        memcpy(turn, run->back.data + run->back.len, sizeof *turn);
        return true;
    }
    *turn = (struct turn){.item = run->next, .try = 1};
    run->next += run->next < run->sending->count;
    return turn->item < run->sending->count;
}

static void name_request(char id[ID_BYTES], struct hash128 meaning, uint32_t try)
{
    int len = snprintf(id, ID_BYTES, "import-%016" PRIx64 "%016" PRIx64, meaning.high, meaning.low);
    if (try > 1) {
        snprintf(id + len, ID_BYTES - (size_t)len, "-%" PRIu32, try);
    }
}

/* The import may have a name of its own: then the same file under another one is another import. */
static struct hash128 meaning_of(const struct sending *sending, struct hash128 meaning)
{
    const char *name = sending->verb->request_id;
    return name == NULL || sending->has_final_ids
               ? meaning
               : hash128_of_pair(bytes_of_string(name), bytes_of(&meaning, sizeof meaning));
}

static bool fill(struct slot *slot)
{
    const struct sending *sending = slot->run->sending;
    struct call_room room = {0};
    struct turn turn;
    slot->count = 0;
    while (slot->count < SENDING_CALL_COMMANDS && take_turn(slot->run, &turn)) {
        hf_request *request = &slot->requests[slot->count];
        *request = (hf_request)HF_REQUEST(HF_SET_STOCK);
        struct hash128 meaning = sending->make(sending->user, turn, request);
        hf_command_kind kind = request->command.kind;
        if ((kind == HF_SET_STOCK || kind == HF_SET_POLICY) && !turn.lacks_import_id) {
            request->import_id = sending->import_id;
        }
        if (sending->is_probe) {
            request->command.requested_at_ms = PROBE_TIME_MS;
        }
        if (!call_room_take(&room, &request->command, SENDING_CALL_COMMANDS)) {
            give_back(slot->run, turn);
            break;
        }
        name_request(slot->ids[slot->count], meaning_of(sending, meaning), turn.try);
        request->command.request_id = slot->ids[slot->count];
        slot->turns[slot->count++] = turn;
    }
    return slot->count > 0;
}

/* ---- a call's way ---- */

static void keep_failure(struct run *run, hf_verdict verdict, const char *text)
{
    if (!run->failed) { /* the first one tells what happened, the others are its echo */
        run->failed = true;
        run->failure_verdict = verdict;
        run->failure_code = exit_code_of(verdict);
        error_set(&run->failure, "%s", text);
    }
}

static void on_answer(void *user, hf_results *results);

/* Sends the next call, or leaves. The lock must not be held. */
static void advance(struct slot *slot)
{
    struct run *run = slot->run;
    pthread_mutex_lock(&run->completion.lock);
    bool more = !run->failed && fill(slot);
    if (!more) {
        completion_leave(&run->completion);
    }
    pthread_mutex_unlock(&run->completion.lock);
    if (!more) {
        return;
    }
    int rc = hf_submit_requests(run->sending->verb->client, slot->requests, slot->count, NULL,
                                on_answer, slot);
    if (rc < 0) {
        pthread_mutex_lock(&run->completion.lock);
        keep_failure(run, (hf_verdict)rc, hf_last_error());
        completion_leave(&run->completion);
        pthread_mutex_unlock(&run->completion.lock);
    }
}

static void take_answer(struct run *run, struct turn turn, const hf_result *result)
{
    const struct sending *sending = run->sending;
    if (result->verdict < 0 || result->verdict == HF_IMPORT_UNDONE) {
        keep_failure(run, result->verdict, result->message);
    } else if (result->verdict == HF_IDEMPOTENCY_MISMATCH && sending->import_id != NULL &&
               !turn.lacks_import_id) {
        /* It was first sent by an earlier release, or at an earlier ledger version. */
        turn.lacks_import_id = true;
        give_back(run, turn);
    } else if (sending->settle(sending->user, turn, result)) {
        run->settled++;
    } else {
        give_back(run, (struct turn){.item = turn.item, .try = turn.try + 1});
    }
}

/* On the library's thread. */
static void on_answer(void *user, hf_results *results)
{
    struct slot *slot = user;
    struct run *run = slot->run;
    pthread_mutex_lock(&run->completion.lock);
    for (size_t i = 0; i < results->count; i++) {
        slot->turns[i].reply =
            run->sending->needs_replies ? hf_result_message_at(results, i) : NULL;
        take_answer(run, slot->turns[i], &results->items[i]);
    }
    pthread_mutex_unlock(&run->completion.lock);
    hf_free(results);
    advance(slot);
}

static void wait_for_calls(struct run *run)
{
    bool over;
    do {
        pthread_mutex_lock(&run->completion.lock);
        over = completion_wait_ms(&run->completion, PROGRESS_MS);
        size_t settled = run->settled;
        pthread_mutex_unlock(&run->completion.lock);
        progress_show(settled, run->sending->count, run->sending->what);
    } while (!over);
    progress_clear();
}

bool sending_run(const struct sending *sending)
{
    struct run run = {.sending = sending};
    struct slot *slots = memory_zalloc(CALLS * sizeof *slots);
    completion_init(&run.completion, CALLS);
    for (size_t i = 0; i < CALLS; i++) {
        slots[i].run = &run;
        advance(&slots[i]);
    }
    wait_for_calls(&run);
    completion_destroy(&run.completion);
    buffer_free(&run.back);
    free(slots);
    if (!run.failed || (sending->is_probe && run.failure_verdict == HF_DENIED)) {
        return true;
    }
    if (run.failure_verdict == HF_IMPORT_UNDONE) {
        return verb_fail(sending->verb, EXIT_CODE_REFUSED,
                         "IMPORT_UNDONE: this is import %s, which was undone; correct the file, or "
                         "give it a new --request-id to apply it anyway",
                         sending->import_id);
    }
    char settled[READABLE_BYTES];
    char count[READABLE_BYTES];
    if (sending->import_id != NULL && !sending->is_probe) {
        verb_note(sending->verb, "the import id is %s", sending->import_id);
    }
    return verb_fail(sending->verb, run.failure_code,
                     "stopped after %s of %s %s: %s; run the same command again to resume",
                     readable_number((int64_t)run.settled, settled),
                     readable_number((int64_t)sending->count, count), sending->what,
                     run.failure.text);
}
