/*
 * state_growth.c - what a checkout costs one node's ledger and state database as the state grows,
 * without the network or the log.
 *
 *     build/bench/state_growth DIR SKUS CHECKOUTS [KEPT]
 *
 * The checkouts are those of `holdfast bench --workload checkout`, and the caches those of a node
 * with 2 GiB. Time is simulated. With KEPT, so many checkouts make a day, and orders and history
 * are purged after a day: then the state stops growing, and so must the cost.
 *
 * For each tenth of the checkouts it prints the processor time per checkout, of the applying thread
 * and in total, the slowest entry, the size of the files, and the process's memory. At the end it
 * audits the state if AUDIT is set in the environment.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "base/random.h"
#include "config/memory_plan.h"
#include "ledger/ledger.h"
#include "storage/state_db.h"

#define MEMORY_BYTES        (UINT64_C(2) << 30)
#define CHECKOUTS_PER_ENTRY 16u
#define STOCKS_PER_ENTRY    500u
#define LINES               3
#define DAY_MS              INT64_C(86400000)
#define DEFAULT_PER_DAY     1000000u
#define ID_BYTES            40

struct run {
    struct state_db *db;
    struct ledger *ledger;
    struct random random;
    uint64_t skus;
    int64_t time_ms;
    struct buffer entry;
    uint32_t command_count;
    double slowest_s;
    /* The orders of the previous entry; empty at first. */
    char orders[CHECKOUTS_PER_ENTRY][ID_BYTES];
};

static struct error error;

static void must(bool ok)
{
    if (!ok) {
        fprintf(stderr, "state_growth: %s\n", error.text);
        exit(1);
    }
}

static double seconds(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* ---- entries ---- */

static void add_command(struct run *run, const struct ledger_command *command)
{
    if (run->command_count++ == 0) {
        const struct ledger_entry_header header = {
            .format = LEDGER_ENTRY_FORMAT,
            .ledger_version = (uint16_t)ledger_version(run->ledger),
            .time_ms = run->time_ms,
        };
        buffer_clear(&run->entry);
        ledger_entry_begin(&run->entry, &header);
    }
    ledger_command_encode(&run->entry, command);
}

static void expect_ok(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)context;
    must(result->verdict == LEDGER_OK ||
         error_set(&error, "command %" PRIu32 " has verdict %d", position, result->verdict));
}

static void apply_entry(struct run *run)
{
    uint64_t index = state_db_applied_index(run->db) + 1;
    double begin_s = seconds(CLOCK_MONOTONIC);
    ledger_entry_finish(&run->entry, run->command_count);
    run->command_count = 0;
    must(ledger_apply(run->ledger, index, buffer_bytes(&run->entry), expect_ok, NULL, &error) &&
         state_db_commit(run->db, index, &error));
    double took_s = seconds(CLOCK_MONOTONIC) - begin_s;
    run->slowest_s = took_s > run->slowest_s ? took_s : run->slowest_s;
}

static struct bytes random_id(struct run *run, char id[ID_BYTES])
{
    uint64_t high = random_next(&run->random);
    snprintf(id, ID_BYTES, "%016" PRIx64 "----%016" PRIx64, high, random_next(&run->random));
    return bytes_of_string(id);
}

static struct bytes sku_of(uint64_t number, char sku[ID_BYTES])
{
    snprintf(sku, ID_BYTES, "bench-%07" PRIu64, number + 1);
    return bytes_of_string(sku);
}

static void set_up(struct run *run, bool purges)
{
    char id[ID_BYTES];
    char sku[ID_BYTES];
    add_command(run,
                &(struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION});
    apply_entry(run);
    if (purges) {
        struct ledger_command change = {.kind = LEDGER_CHANGE_SETTINGS,
                                        .request_id = random_id(run, id)};
        change.settings.order_retention = change.settings.history_retention = DAY_MS;
        change.has_order_retention = change.has_history_retention = true;
        add_command(run, &change);
        apply_entry(run);
    }
    for (uint64_t i = 0; i < run->skus; i++) {
        add_command(run, &(struct ledger_command){.kind = LEDGER_SET_STOCK,
                                                  .request_id = sku_of(i, id),
                                                  .sku = sku_of(i, sku),
                                                  .quantity = INT64_C(1000000000000)});
        if (run->command_count == STOCKS_PER_ENTRY || i + 1 == run->skus) {
            apply_entry(run);
        }
    }
}

/* Ends the orders of the previous entry, and reserves new ones. */
static void check_out(struct run *run)
{
    for (unsigned i = 0; i < CHECKOUTS_PER_ENTRY; i++) {
        char skus[LINES][ID_BYTES];
        struct ledger_line lines[LINES];
        uint64_t fate = random_next(&run->random) % 10;
        if (run->orders[i][0] != '\0' && fate != 0) {
            add_command(run, &(struct ledger_command){
                                 .kind = fate == 1 ? LEDGER_RELEASE : LEDGER_DEDUCT,
                                 .order_id = bytes_of_string(run->orders[i]),
                             });
        }
        for (unsigned k = 0; k < LINES; k++) {
            lines[k] = (struct ledger_line){
                .sku = sku_of(random_next(&run->random) % run->skus, skus[k]), .quantity = 1};
        }
        add_command(run, &(struct ledger_command){.kind = LEDGER_RESERVE,
                                                  .order_id = random_id(run, run->orders[i]),
                                                  .lines = lines,
                                                  .line_count = LINES});
    }
    apply_entry(run);
}

/* ---- measuring ---- */

static void measure(struct run *run, uint64_t checkouts, uint64_t per_day)
{
    uint64_t entries = checkouts / 10 / CHECKOUTS_PER_ENTRY;
    double count = (double)(entries * CHECKOUTS_PER_ENTRY);
    printf("%12s %12s %12s %12s %12s %12s\n", "checkouts", "apply_us", "total_us", "slowest_ms",
           "disk_mib", "memory_mib");
    for (unsigned tenth = 1; tenth <= 10; tenth++) {
        double thread_s = seconds(CLOCK_THREAD_CPUTIME_ID);
        double process_s = seconds(CLOCK_PROCESS_CPUTIME_ID);
        struct rusage usage;
        run->slowest_s = 0;
        for (uint64_t i = 0; i < entries; i++) {
            run->time_ms += DAY_MS * CHECKOUTS_PER_ENTRY / (int64_t)per_day;
            check_out(run);
        }
        getrusage(RUSAGE_SELF, &usage);
        printf("%12.0f %12.1f %12.1f %12.1f %12" PRIu64 " %12ld\n", count * tenth,
               (seconds(CLOCK_THREAD_CPUTIME_ID) - thread_s) * 1e6 / count,
               (seconds(CLOCK_PROCESS_CPUTIME_ID) - process_s) * 1e6 / count, run->slowest_s * 1e3,
               state_db_file_bytes(run->db) >> 20, usage.ru_maxrss >> 10);
        fflush(stdout);
    }
}

static void audit_state(const struct run *run)
{
    static struct ledger_audit audit;
    must(ledger_audit_run(state_db_store(run->db), &audit, &error));
    must(audit.violation_count == 0 || error_set(&error, "%s", audit.violations[0]));
    printf("the audit found no violation\n");
}

int main(int argc, char **argv)
{
    struct run run = {.skus = argc > 2 ? strtoull(argv[2], NULL, 10) : 0,
                      .time_ms = INT64_C(1790000000000)};
    uint64_t checkouts = argc > 3 ? strtoull(argv[3], NULL, 10) : 0;
    uint64_t per_day = argc > 4 ? strtoull(argv[4], NULL, 10) : DEFAULT_PER_DAY;
    if (argc > 5 || run.skus == 0 || checkouts < 1000 || per_day < 1000) {
        fprintf(stderr, "usage: state_growth DIR SKUS CHECKOUTS [KEPT], each count from 1000 on\n");
        return 2;
    }
    const struct memory_plan plan = memory_plan_of(MEMORY_BYTES);
    const struct state_db_options options = {
        .path = argv[1],
        .write_buffer_bytes = plan.write_buffer,
        .stock_cache_bytes = plan.stock_cache,
        .block_cache_bytes = plan.block_cache,
        .id_filter_bytes = plan.id_filter,
    };
    must((run.db = state_db_open(&options, &error)) != NULL);
    must(state_db_applied_index(run.db) == 0 || error_set(&error, "%s is not empty", argv[1]));
    must((run.ledger = ledger_open(state_db_store(run.db), &error)) != NULL);
    set_up(&run, argc > 4);
    measure(&run, checkouts, per_day);
    if (getenv("AUDIT") != NULL) {
        audit_state(&run);
    }
    buffer_free(&run.entry);
    ledger_close(run.ledger);
    must(state_db_close(run.db, &error));
    return 0;
}
