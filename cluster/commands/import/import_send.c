/*
 * import_send.c - sends the commands of an import. See import_send.h.
 *
 * There are SLOT_COUNT slots. Each slot fills a call with the next items and sends it. The call's
 * callback then sends the next call, until no items remain.
 *
 * If a call fails, the first failure is recorded, and each slot stops after its current call. The
 * exit status is 3 or 4 if the cluster did not answer.
 */
#include "import_send.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/probe.h"
#include "cli/batch_size.h"
#include "cli/completion.h"
#include "cli/previous_release.h"
#include "output/readable.h"

/* The number of calls in flight. While one is applied, the next ones are being replicated. */
#define SLOT_COUNT 4
/* The update interval of the progress line. */
#define PROGRESS_MS 200

#define ID_BYTES 64
/* An upper bound for an encoded lot: its SKU, its id, and its numbers and dates. */
#define LOT_BYTES (LIMIT_ID_BYTES + LIMIT_LOT_BYTES + 64)

/* The state that the slots share. Protected by completion.lock while calls are in flight. */
struct run {
    const struct sending *sending;
    struct completion completion;
    size_t next; /* the first item that no slot has taken */
    /* A stack of struct attempt: items to retry, or that did not fit in a call. */
    struct buffer requeued;
    size_t finished_items;
    bool failed;
    hf_verdict failure_verdict;
    enum exit_code failure_code;
    struct error failure;
};

struct slot {
    struct run *run;
    size_t count;
    struct attempt item_attempts[SENDING_CALL_COMMANDS];
    hf_request requests[SENDING_CALL_COMMANDS];
    char ids[SENDING_CALL_COMMANDS][ID_BYTES];
    struct buffer lots[SENDING_CALL_COMMANDS];
};

/* ---- filling a call ---- */

static void requeue(struct run *run, struct attempt attempt)
{
    buffer_append(&run->requeued, &attempt, sizeof attempt);
}

static bool next_attempt(struct run *run, struct attempt *attempt)
{
    if (run->requeued.len > 0) {
        run->requeued.len -= sizeof *attempt;
        memcpy(attempt, run->requeued.data + run->requeued.len, sizeof *attempt);
        return true;
    }
    *attempt = (struct attempt){.item = run->next, .try = 1};
    if (run->next >= run->sending->count) {
        return false;
    }
    run->next++;
    return true;
}

static void format_request_id(char id[ID_BYTES], struct hash128 content_hash, uint32_t try)
{
    int len = snprintf(id, ID_BYTES, "import-%016" PRIx64 "%016" PRIx64, content_hash.high,
                       content_hash.low);
    if (try > 1) {
        snprintf(id + len, ID_BYTES - (size_t)len, "-%" PRIu32, try);
    }
}

/* Mixes --request-id into the hash, so that the same file with a different --request-id is a
 * different import. */
static struct hash128 mix_in_request_id(const struct sending *sending, struct hash128 content_hash)
{
    const char *name = sending->cli->request_id;
    return name == NULL || sending->has_final_ids
               ? content_hash
               : hash128_of_pair(bytes_of_string(name),
                                 bytes_of(&content_hash, sizeof content_hash));
}

static bool fill_call(struct slot *slot)
{
    const struct sending *sending = slot->run->sending;
    struct batch_size call_size = {0};
    struct attempt attempt;
    slot->count = 0;
    while (slot->count < SENDING_CALL_COMMANDS && next_attempt(slot->run, &attempt)) {
        if (sending->is_skipped != NULL && sending->is_skipped(sending->user, attempt.item)) {
            slot->run->finished_items++;
            continue;
        }
        hf_request *request = &slot->requests[slot->count];
        *request = (hf_request)HF_REQUEST(HF_SET_STOCK);
        attempt.lots = &slot->lots[slot->count];
        buffer_clear(attempt.lots);
        struct hash128 content_hash = sending->make(sending->user, attempt, request);
        request_drop_new_flags(sending->cli, request); /* run_import has read the version */
        hf_command_kind kind = request->command.kind;
        if ((kind == HF_SET_STOCK || kind == HF_SET_POLICY) && !attempt.lacks_import_id) {
            request->import_id = sending->import_id;
        }
        if (sending->is_probe) {
            request->command.requested_at_ms = PROBE_TIME_MS;
        }
        call_size.lines += request->lots_count;
        call_size.bytes += request->lots_count * LOT_BYTES;
        if (!batch_size_add(&call_size, &request->command, SENDING_CALL_COMMANDS)) {
            requeue(slot->run, attempt);
            break;
        }
        format_request_id(slot->ids[slot->count], mix_in_request_id(sending, content_hash),
                          attempt.try);
        request->command.request_id = slot->ids[slot->count];
        slot->item_attempts[slot->count++] = attempt;
    }
    return slot->count > 0;
}

/* ---- sending a call and handling its results ---- */

static void record_failure(struct run *run, hf_verdict verdict, const char *text)
{
    if (!run->failed) { /* later failures are consequences of the first */
        run->failed = true;
        run->failure_verdict = verdict;
        run->failure_code = exit_code_of(verdict);
        error_set(&run->failure, "%s", text);
    }
}

static void on_answer(void *user, hf_results *results);

/* Sends the slot's next call, or marks the slot as finished. The caller must not hold the lock. */
static void send_next_call(struct slot *slot)
{
    struct run *run = slot->run;
    pthread_mutex_lock(&run->completion.lock);
    bool more = !run->failed && fill_call(slot);
    if (!more) {
        completion_leave(&run->completion);
    }
    pthread_mutex_unlock(&run->completion.lock);
    if (!more) {
        return;
    }
    int rc = hf_submit_requests(run->sending->cli->client, slot->requests, slot->count, NULL,
                                on_answer, slot);
    if (rc < 0) {
        pthread_mutex_lock(&run->completion.lock);
        record_failure(run, (hf_verdict)rc, hf_last_error());
        completion_leave(&run->completion);
        pthread_mutex_unlock(&run->completion.lock);
    }
}

static void dispatch_result(struct run *run, struct attempt attempt, const hf_result *result)
{
    const struct sending *sending = run->sending;
    if (result->verdict < 0 || result->verdict == HF_IMPORT_UNDONE) {
        record_failure(run, result->verdict, result->message);
    } else if (result->verdict == HF_IDEMPOTENCY_MISMATCH && sending->import_id != NULL &&
               !attempt.lacks_import_id) {
        /* The ledger knows this request id, but with different contents. An earlier run may have
         * sent the command without an import id, because its release or ledger version had none.
         * Send the command again in that form. */
        attempt.lacks_import_id = true;
        requeue(run, attempt);
    } else if (sending->handle_result(sending->user, attempt, result)) {
        run->finished_items++;
    } else {
        requeue(run, (struct attempt){.item = attempt.item, .try = attempt.try + 1});
    }
}

/* Runs on libholdfast's thread. */
static void on_answer(void *user, hf_results *results)
{
    struct slot *slot = user;
    struct run *run = slot->run;
    pthread_mutex_lock(&run->completion.lock);
    for (size_t i = 0; i < results->count; i++) {
        slot->item_attempts[i].reply =
            run->sending->needs_replies ? hf_result_message_at(results, i) : NULL;
        dispatch_result(run, slot->item_attempts[i], &results->items[i]);
    }
    pthread_mutex_unlock(&run->completion.lock);
    hf_free(results);
    send_next_call(slot);
}

static void wait_for_calls(struct run *run)
{
    bool is_finished;
    do {
        pthread_mutex_lock(&run->completion.lock);
        is_finished = completion_wait_ms(&run->completion, PROGRESS_MS);
        size_t finished_items = run->finished_items;
        pthread_mutex_unlock(&run->completion.lock);
        progress_show(finished_items, run->sending->count, run->sending->what);
    } while (!is_finished);
    progress_clear();
}

bool sending_run(const struct sending *sending)
{
    struct run run = {.sending = sending};
    struct slot *slots = memory_zalloc(SLOT_COUNT * sizeof *slots);
    completion_init(&run.completion, SLOT_COUNT);
    for (size_t i = 0; i < SLOT_COUNT; i++) {
        slots[i].run = &run;
        send_next_call(&slots[i]);
    }
    wait_for_calls(&run);
    completion_destroy(&run.completion);
    buffer_free(&run.requeued);
    for (size_t i = 0; i < SLOT_COUNT; i++) {
        for (size_t k = 0; k < SENDING_CALL_COMMANDS; k++) {
            buffer_free(&slots[i].lots[k]);
        }
    }
    free(slots);
    if (!run.failed || (sending->is_optional && run.failure_verdict == HF_DENIED)) {
        return true;
    }
    if (run.failure_verdict == HF_IMPORT_UNDONE) {
        return cli_fail(sending->cli, EXIT_CODE_REFUSED,
                        "IMPORT_UNDONE: this is import %s, which was undone; correct the file, or "
                        "give it a new --request-id to apply it anyway",
                        sending->import_id);
    }
    char finished_items[READABLE_BYTES];
    char count[READABLE_BYTES];
    if (sending->import_id != NULL && !sending->is_probe) {
        cli_note(sending->cli, "the import id is %s", sending->import_id);
    }
    return cli_fail(sending->cli, run.failure_code,
                    "stopped after %s of %s %s: %s; run the same command again to resume",
                    readable_number((int64_t)run.finished_items, finished_items),
                    readable_number((int64_t)sending->count, count), sending->what,
                    run.failure.text);
}
