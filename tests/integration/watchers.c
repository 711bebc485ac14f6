/*
 * watchers ENDPOINTS FILE COUNT - so many consumers of the ledger's events, to be killed at any
 * moment and started again (test_watch.py).
 *
 * What a consumer makes of an event, a sum over all that it has seen, and the event's position are
 * kept in one step: both are written into the half of its record that does not count, which then
 * counts. The file is mapped, so what a killed process has written is there for the next one. Now
 * and then a consumer drops its stream with all that waits in it, and goes on from what is kept.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <holdfast/holdfast.h>

enum { RECORD_BYTES = 4096, POSITION_BYTES = 1400, CONSUMERS_PER_CLIENT = 50 };

struct kept {
    uint64_t events;
    uint64_t sum;
    char position[POSITION_BYTES];
};

struct record {
    struct kept halves[2];
    atomic_uint counts;   /* this half */
    atomic_uint restarts; /* of streams */
    char failure[256];    /* "": none */
};
static_assert(sizeof(struct record) <= RECORD_BYTES, "records have a size that the test knows");

struct consumer {
    struct record *record;
    hf_client *client;
    uint32_t random;
};

/* FNV-1a, which the test computes, too. */
static uint64_t sum_of(uint64_t sum, const hf_event *event)
{
    char text[512];
    const hf_history_row *row = event->change;
    int len = snprintf(text, sizeof text,
                       "%" PRIu64 ".%" PRIu32 " %s@%" PRIu32 " %d %" PRId64 " %" PRId64 " %s;",
                       row->log_index, row->sub, event->sku, event->warehouse, (int)row->op,
                       row->on_hand_after, row->reserved_after, row->order_id);
    for (int i = 0; i < len; i++) {
        sum = (sum ^ (uint8_t)text[i]) * UINT64_C(0x100000001b3);
    }
    return sum;
}

static void keep(struct record *record, const hf_event *event)
{
    unsigned now = atomic_load(&record->counts);
    const struct kept *before = &record->halves[now];
    struct kept *after = &record->halves[1 - now];
    /* The test compares the sum with the history, which lacks the events that Watch derives. */
    bool is_row =
        event->change != NULL && event->op != HF_OP_SOLD_OUT && event->op != HF_OP_BACK_IN_STOCK;
    after->events = before->events + is_row;
    after->sum = is_row ? sum_of(before->sum, event) : before->sum;
    snprintf(after->position, sizeof after->position, "%s", event->position);
    atomic_store(&record->counts, 1 - now);
}

static hf_watch *begin(struct consumer *consumer)
{
    const struct record *record = consumer->record;
    hf_watch_options options = HF_WATCH_OPTIONS;
    options.position = record->halves[atomic_load(&record->counts)].position;
    options.from_oldest = options.position[0] == '\0';
    return hf_watch_open(consumer->client, &options);
}

static bool is_to_drop(struct consumer *consumer)
{
    consumer->random = consumer->random * 1664525 + 1013904223;
    return (consumer->random >> 8) % 500 == 0;
}

static void *run(void *context)
{
    struct consumer *consumer = context;
    struct record *record = consumer->record;
    hf_watch *watch = begin(consumer);
    for (;;) {
        hf_event *event;
        hf_verdict verdict = hf_watch_next(watch, 1000, &event);
        if (verdict == HF_OK) {
            keep(record, event);
        } else if (verdict != HF_UNREACHABLE) {
            snprintf(record->failure, sizeof record->failure, "%s: %s", hf_verdict_name(verdict),
                     event->message);
            pause();
        }
        hf_free(event);
        if (is_to_drop(consumer)) {
            hf_watch_close(watch);
            watch = begin(consumer);
            atomic_fetch_add(&record->restarts, 1);
        }
    }
    return NULL;
}

static void *map_file(const char *path, size_t size)
{
    int file = open(path, O_RDWR | O_CREAT, 0644);
    void *memory = MAP_FAILED;
    if (file >= 0 && ftruncate(file, (off_t)size) == 0) {
        memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    }
    if (memory == MAP_FAILED) {
        perror(path);
        exit(2);
    }
    return memory;
}

int main(int argc, char **argv)
{
    if (argc != 4) {
        fprintf(stderr, "usage: watchers ENDPOINTS FILE COUNT\n");
        return 2;
    }
    size_t count = strtoul(argv[3], NULL, 10);
    char *records = map_file(argv[2], count * RECORD_BYTES);
    struct consumer *consumers = calloc(count, sizeof *consumers);
    hf_options options;
    hf_options_init(&options);
    options.endpoints = argv[1];
    for (size_t i = 0; i < count; i++) {
        consumers[i] = (struct consumer){
            .record = (struct record *)(void *)(records + i * RECORD_BYTES),
            .client =
                i % CONSUMERS_PER_CLIENT == 0 ? hf_client_open(&options) : consumers[i - 1].client,
            .random = (uint32_t)(i * 7919 + (size_t)getpid()),
        };
        pthread_t thread;
        if (consumers[i].client == NULL || pthread_create(&thread, NULL, run, &consumers[i]) != 0) {
            fprintf(stderr, "consumer %zu can't begin: %s\n", i, hf_last_error());
            return 2;
        }
    }
    pause();
    return 0;
}
