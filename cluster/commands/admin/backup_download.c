/*
 * backup_download.c - see backup_download.h.
 *
 * The client library's thread stores the replies in the window, and the caller's thread takes them
 * and sends the requests. `lock` protects the window. The window is restarted or closed only when
 * no call is in flight, because each callback points to its part.
 */
#include "backup_download.h"

#include <assert.h>
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/part_window.h"
#include "cli/cli.h"

constexpr long RETRY_PAUSE_MS = 200;

struct read_call {
    struct backup_download *download;
    struct window_part *part;
};

struct backup_download {
    struct backup_source source;
    pthread_mutex_t lock;
    pthread_cond_t answered;
    struct part_window window;
    struct read_call calls[LIMIT_CHECKPOINT_WINDOW]; /* one for each place in window.parts */
    size_t call_count;                               /* calls in flight */
    hf_backup_part *reply;                           /* the last one that was taken */
    hf_backup_part failure;                          /* a failure that no reply describes */
    struct error failure_message;
};

bool backup_pause_for_retry(hf_verdict verdict, uint64_t *until_ns)
{
    const struct timespec pause = {.tv_nsec = RETRY_PAUSE_MS * 1000000};
    if (verdict != HF_UNREACHABLE && verdict != HF_OVERLOADED && verdict != HF_OUTCOME_UNKNOWN) {
        return false;
    }
    if (*until_ns == 0) {
        *until_ns = clock_now_ns() + BACKUP_RETRY_MS * UINT64_C(1000000);
    } else if (clock_now_ns() >= *until_ns) {
        return false;
    }
    nanosleep(&pause, nullptr);
    return true;
}

static uint64_t now_ms(void)
{
    return clock_now_ns() / 1000000;
}

struct backup_download *backup_download_open(const struct backup_source *source)
{
    const hf_backup *backup = &source->backup->backup;
    uint64_t *sizes = memory_alloc(backup->file_count * sizeof *sizes);
    for (size_t i = 0; i < backup->file_count; i++) {
        sizes[i] = backup->files[i].size;
    }
    for (size_t i = 0; i < source->skipped_count; i++) {
        sizes[source->skipped[i].file] = 0;
    }
    struct backup_download *download = memory_zalloc(sizeof *download);
    download->source = *source;
    pthread_mutex_init(&download->lock, nullptr);
    pthread_cond_init(&download->answered, nullptr);
    part_window_open(&download->window, sizes, backup->file_count, source->backup->max_reads,
                     hf_free);
    return download;
}

static void on_reply(void *user, hf_backup_part *reply)
{
    const struct read_call *call = user;
    struct backup_download *download = call->download;
    pthread_mutex_lock(&download->lock);
    if (reply->verdict == HF_OK) {
        part_window_measure(&download->window, call->part, now_ms());
    }
    part_window_answer(&download->window, call->part, reply);
    download->call_count--;
    pthread_cond_signal(&download->answered);
    pthread_mutex_unlock(&download->lock);
}

static const hf_backup_part *fail(struct backup_download *download, hf_verdict verdict,
                                  const char *message)
{
    error_set(&download->failure_message, "%s", message);
    download->failure =
        (hf_backup_part){.verdict = verdict, .message = download->failure_message.text};
    return &download->failure;
}

/* Sends the request for a part. The caller holds the lock, which is released meanwhile. */
static bool request(struct backup_download *download, struct window_part *part)
{
    const struct backup_source *source = &download->source;
    const hf_call_options options = {.timeout_ms = BACKUP_RETRY_MS};
    const hf_backup_range range = {
        .file = part->position.file,
        .offset = part->position.offset,
        .max_bytes = source->backup->max_reads > 0 ? part->bytes : 0,
    };
    struct read_call *call = &download->calls[part - download->window.parts];
    *call = (struct read_call){download, part};
    download->call_count++;
    pthread_mutex_unlock(&download->lock);
    int refusal =
        hf_submit_read_backup(source->client, source->endpoint, source->backup->backup.backup_id,
                              &range, &options, on_reply, call);
    pthread_mutex_lock(&download->lock);
    if (refusal != 0) {
        download->call_count--;
        fail(download, (hf_verdict)refusal, hf_last_error());
    }
    return refusal == 0;
}

static bool fill_window(struct backup_download *download)
{
    struct window_part *part;
    while ((part = part_window_add(&download->window, now_ms())) != nullptr) {
        if (!request(download, part)) {
            return false;
        }
    }
    return true;
}

/* Keeps the window full until its oldest part is answered, and takes that part. Returns false if
 * the library refuses a call. */
static bool await_part(struct backup_download *download, struct window_part *part)
{
    bool ok;
    pthread_mutex_lock(&download->lock);
    while ((ok = fill_window(download)) && !part_window_take(&download->window, part)) {
        assert(download->call_count > 0);
        pthread_cond_wait(&download->answered, &download->lock);
    }
    pthread_mutex_unlock(&download->lock);
    return ok;
}

static void await_all_calls(struct backup_download *download)
{
    pthread_mutex_lock(&download->lock);
    while (download->call_count > 0) {
        pthread_cond_wait(&download->answered, &download->lock);
    }
    pthread_mutex_unlock(&download->lock);
}

static void restart(struct backup_download *download, struct part_position position)
{
    await_all_calls(download);
    part_window_restart(&download->window, position);
}

static const hf_backup_part *accept_data(struct backup_download *download,
                                         const struct window_part *part)
{
    struct part_position end = part->position;
    end.offset += download->reply->size;
    if (end.offset > download->source.backup->backup.files[end.file].size) {
        return fail(download, HF_REFUSED, "a file of the backup is larger than announced");
    }
    if (download->reply->size != part->bytes) {
        restart(download, end);
    }
    return download->reply;
}

const hf_backup_part *backup_download_next(struct backup_download *download)
{
    const atomic_bool *is_stopping = download->source.is_stopping;
    uint64_t until_ns = 0;
    while (is_stopping == nullptr || !atomic_load(is_stopping)) {
        struct window_part part;
        if (!await_part(download, &part)) {
            return &download->failure;
        }
        hf_free(download->reply);
        download->reply = part.reply;
        hf_verdict verdict = download->reply->verdict;
        if (verdict == HF_OK) {
            return accept_data(download, &part);
        }
        /* The node refuses a request that has overtaken an earlier one, as it may in a proxy. */
        bool may_have_overtaken = verdict == HF_INVALID_ARGUMENT && part.flight_bytes > part.bytes;
        if (!may_have_overtaken && !backup_pause_for_retry(verdict, &until_ns)) {
            return download->reply;
        }
        restart(download, part.position);
    }
    return fail(download, HF_CLOSED, "the download was stopped");
}

void backup_download_close(struct backup_download *download)
{
    await_all_calls(download);
    part_window_close(&download->window);
    hf_free(download->reply);
    pthread_cond_destroy(&download->answered);
    pthread_mutex_destroy(&download->lock);
    free(download);
}
