/*
 * archive.c - `holdfast archive DEST`: starts the archiver's threads, serves metrics, and stops the
 * threads on SIGTERM or SIGINT.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "archiver_metrics.h"
#include "base/hash.h"
#include "base/listening.h"
#include "cli/subcommand.h"

#define DAY_MS INT64_C(86400000)
/* The default upload intervals. The interval for an object store is longer, because providers
 * charge for each request. */
#define DIRECTORY_INTERVAL_MS 1000
#define BUCKET_INTERVAL_MS    5000
#define LAST_SEGMENT_MS       5000 /* grace period at shutdown for storing the last segment */
#define POLL_MS               100

static struct archiver archiver = {.base_every_ms = DAY_MS, .lock = PTHREAD_MUTEX_INITIALIZER};
static const char *metrics_address;

/*
 * Opens the destination twice: once for the log and once for base backups. Separate handles can be
 * cancelled separately. At shutdown, base backups are cancelled at once, but the log gets a grace
 * period.
 */
static bool open_stores(const char *destination, struct error *error)
{
    archiver.log_store = archive_store_open(destination, error);
    archiver.base_store =
        archiver.log_store != NULL ? archive_store_open(destination, error) : NULL;
    if (archiver.base_store == NULL) {
        return false;
    }
    archive_store_cancel_on(archiver.log_store, &archiver.is_cancelled);
    archive_store_cancel_on(archiver.base_store, &archiver.is_stopping);
    archiver.destination_hash = hash64_of(bytes_of_string(archive_store_name(archiver.log_store)));
    if (archiver.interval_ms == 0) {
        bool is_bucket = strncmp(destination, "s3://", strlen("s3://")) == 0;
        archiver.interval_ms = is_bucket ? BUCKET_INTERVAL_MS : DIRECTORY_INTERVAL_MS;
    }
    return getrandom(&archiver.writer, sizeof archiver.writer, 0) == sizeof archiver.writer ||
           error_set(error, "cannot get a random number: %s", strerror(errno));
}

static void initialize_state(void)
{
    struct archiver_state *state = &archiver.state;
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&archiver.changed, &attributes);
    pthread_condattr_destroy(&attributes);
    state->durable_complete_ms = archiver_now_ms();
    for (size_t i = 0; i < archiver.endpoints.count; i++) {
        struct source *source = &state->sources.items[state->sources.count++];
        snprintf(source->endpoint, sizeof source->endpoint, "%s", archiver.endpoints.each[i]);
        source->is_configured = true;
    }
}

static void serve_until_stopped(int signals, const struct listening *listening)
{
    /* fds[0] receives the signals, and the rest are the listening sockets for metrics. */
    struct pollfd fds[1 + LIMIT_LISTEN_ADDRESSES] = {{.fd = signals, .events = POLLIN}};
    for (size_t i = 0; i < listening->count; i++) {
        fcntl(listening->sockets[i], F_SETFL, O_NONBLOCK);
        fds[1 + i] = (struct pollfd){.fd = listening->sockets[i], .events = POLLIN};
    }
    while (!atomic_load(&archiver.is_stopping) && fds[0].revents == 0) {
        int ready = poll(fds, 1 + listening->count, POLL_MS);
        for (size_t i = 1; ready > 0 && i <= listening->count; i++) {
            if (fds[i].revents != 0) {
                archiver_metrics_serve(&archiver, fds[i].fd);
            }
        }
    }
}

static void run_threads(int signals, const struct listening *listening)
{
    void *(*const thread_functions[])(void *) = {log_stream_run, sources_run, bases_run};
    pthread_t threads[sizeof thread_functions / sizeof thread_functions[0]];
    size_t started = 0;
    int code = 0;
    while (code == 0 && started < sizeof threads / sizeof threads[0]) {
        code = pthread_create(&threads[started], NULL, thread_functions[started], &archiver);
        if (code == 0) {
            started++;
        }
    }
    if (code == 0) {
        serve_until_stopped(signals, listening);
    }
    archiver_stop(&archiver);
    /* Give the log thread time to store its last segment. That thread is started first, so it
     * exists if `started` is not 0. */
    int64_t until_ms = archiver_now_ms() + LAST_SEGMENT_MS;
    while (started > 0 && !atomic_load(&archiver.has_stream_ended) &&
           archiver_now_ms() < until_ms) {
        poll(NULL, 0, POLL_MS / 10); /* a short sleep */
    }
    atomic_store(&archiver.is_cancelled, true);
    while (started > 0) {
        pthread_join(threads[--started], NULL);
    }
    if (code != 0) {
        cli_fail(archiver.cli, EXIT_CODE_USAGE, "cannot start a thread: %s", strerror(code));
    } else if (archiver.state.durable_index != 0) {
        cli_note(archiver.cli, "stopped; the archive can be restored up to index %" PRIu64,
                 archiver.state.durable_index);
    }
}

/* Blocks SIGTERM and SIGINT, and returns a signalfd for them, or -1. Must be called before any
 * thread starts, so that all threads inherit the signal mask. */
static int catch_signals(struct error *error)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
    /* If a file size limit is reached, let the write fail instead of ending the process. */
    signal(SIGXFSZ, SIG_IGN);
    int fd = signalfd(-1, &set, SFD_CLOEXEC);
    if (fd < 0) {
        error_set(error, "cannot wait for signals: %s", strerror(errno));
    }
    return fd;
}

static void run_archive(struct cli *cli)
{
    struct listening listening = {0};
    struct error error;
    archiver.cli = archiver.trial.cli = cli;
    archiver.trial.needs_headroom = true;
    archiver.trial.cancelled = &archiver.is_stopping;
    int signals = catch_signals(&error);
    if (signals < 0 || !open_stores(cli->arguments.operands[0], &error) ||
        (metrics_address != NULL && !listening_open(&listening, metrics_address, &error))) {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    } else if (cli_open(cli) && cli_split_endpoints(cli, &archiver.endpoints)) {
        if (listening.count > 0) {
            cli_note(cli, "serving /metrics on port %u", listening.port);
        }
        if (archiver.keep_ms != 0 && !trial_restore_is_possible(&archiver.trial, &error)) {
            cli_note(cli, "warning: no base backup will be pruned: %s", error.text);
        }
        initialize_state();
        run_threads(signals, &listening);
        pthread_cond_destroy(&archiver.changed);
        endpoints_free(&archiver.endpoints);
    }
    listening_close(&listening);
    archive_store_close(archiver.log_store);
    archive_store_close(archiver.base_store);
    if (signals >= 0) {
        close(signals);
    }
}

const struct subcommand archive_subcommand = {
    .name = "archive",
    .title = "Archive the log continuously, with base backups",
    .operands = "DEST",
    .summary = "Copy every committed log entry, and periodic base backups, to a directory or an "
               "S3-compatible bucket, until stopped. `holdfastd --restore DEST` restores any point "
               "in the archive.",
    .details = "DEST is s3://BUCKET/PREFIX, or a directory that `holdfast archive init` has "
               "prepared. For a bucket, set AWS_ACCESS_KEY_ID and "
               "AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE, and AWS_REGION or "
               "AWS_ENDPOINT_URL. The archive contains the whole ledger, and is not encrypted.\n\n"
               "The archiver needs the `backup` role. It keeps retrying while the cluster or the "
               "destination is unavailable. It exits with status 1 if, at the start, access is "
               "denied, a directory has no archive, or DEST contains other files or another "
               "cluster. With -o json, it prints a "
               "line whenever the last restorable index advances.",
    .examples = "holdfast archive /mnt/backup/holdfast --keep 30d\n"
                "holdfast archive s3://backups/holdfast --metrics-address 127.0.0.1:7075\n",
    .options =
        OPTIONS(DURATION_OPTION("keep", &archiver.keep_ms, 1000, 36500 * DAY_MS,
                                "Prune what is not needed to restore this far back, not counting "
                                "the archiver's downtime (default: keep everything)",
                                .needs_unit = true),
                DURATION_OPTION("base-every", &archiver.base_every_ms, 1000, 365 * DAY_MS,
                                "Time between base backups", .needs_unit = true),
                DURATION_OPTION("interval", &archiver.interval_ms, 10, 600000,
                                "Time between log uploads (default: 1s, or 5s for a bucket)"),
                TEXT_OPTION("metrics-address", &metrics_address, "HOST:PORT", LIMIT_ADDRESS_BYTES,
                            "Serve /metrics and /healthz at this address"),
                TRIAL_RESTORE_OPTIONS(archiver.trial,
                                      "Prune without a trial restore, relying on checksums")),
    .run = run_archive,
};
