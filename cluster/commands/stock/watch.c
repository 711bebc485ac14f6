/*
 * watch.c - `holdfast watch`: prints the change feed, one line for each event, until it is
 * interrupted. On exit, it prints the position to resume from.
 *
 * libholdfast fails over to another node by itself. The exit status is 3 if no node answers at the
 * start, and 2 if the position cannot be resumed. If the cluster becomes unavailable later, the
 * command reports that on standard error and keeps retrying.
 */
#include <signal.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <strings.h>

#include "base/limits.h"
#include "cli/cli_token.h"
#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "warehouse.h"

/* The interval at which the loop checks for a signal. */
#define POLL_MS 200
/* The highest operation number that is searched for a name. */
#define LAST_OP 63
/* Lines are collected for this long after a write, so that a backlog needs few system calls. */
constexpr uint32_t WRITE_INTERVAL_MS = 2;
/* A write has only whole lines. With this many bytes and a line, it is still atomic on a pipe. */
constexpr size_t WRITE_BYTES = 3072;

struct watch_run {
    struct cli *cli;
    struct table table;
    hf_watch *watch;
    hf_watch_options options;
    hf_history_op ops[LIMIT_WATCHED];
    int64_t exit_after; /* the number of events to show; 0 means no limit */
    int64_t shown;
    bool is_served;           /* true while a node serves the feed */
    uint64_t outage_start_ns; /* when the outage began, while is_served is false */
    uint64_t written_ns;
    bool reported_outage;
    bool may_reload_token; /* true if the feed was served since the last denial */
    char *position;        /* the position of the last event; "" before the first */
};

static volatile sig_atomic_t is_interrupted;

static void on_signal(int)
{
    is_interrupted = 1;
}

/* ---- output ---- */

static const char *const headings[] = {"TIME",           "OP",        "SKU",   ">WH",
                                       ">CHANGE",        "+>ON HAND", ">HELD", "+>RESERVED",
                                       "~ORDER, REASON", NULL};

static void tabulate_change(struct table *table, const hf_event *event)
{
    const hf_v1_history_row *row = hf_event_message(event)->change;
    char time[READABLE_BYTES];
    table_text(table, readable_local_time(row->time_ms, time));
    table_text(table, hf_history_op_name(row->op));
    table_text(table, event->sku);
    table_uint(table, event->warehouse);
    table_change(table, row->on_hand_change);
    table_int(table, row->on_hand_after);
    table_change(table, row->reserved_change);
    table_int(table, row->reserved_after);
    tabulate_history_details(table, row);
}

static void tabulate_expiring(struct table *table, const hf_order *order)
{
    char time[READABLE_BYTES];
    char note[READABLE_BYTES + 16];
    snprintf(note, sizeof note, "until %s", readable_local_time(order->expires_at_ms, time));
    table_text(table, "");
    table_text(table, hf_history_op_name(HF_OP_EXPIRING));
    for (int i = 0; i < 6; i++) { /* the columns SKU to RESERVED */
        table_text(table, "");
    }
    table_texts(table, (const char *[]){order->order_id, order->reason, note, NULL});
}

static void tabulate_warehouse_change(struct table *table, const hf_v1_watch_event *event)
{
    const hf_v1_warehouse_change *change = event->warehouse_change;
    char time[READABLE_BYTES];
    table_text(table, readable_local_time(change->time_ms, time));
    table_text(table, change->enabled ? "ENABLED" : "DISABLED");
    table_text(table, "");
    table_uint(table, event->warehouse);
    for (int i = 0; i < 4; i++) { /* the columns CHANGE to RESERVED */
        table_text(table, "");
    }
    table_texts(table, (const char *[]){"whole warehouse", change->reason, change->remark, NULL});
}

/* Records the feed position and prints the event. The feed also sends messages that have no event,
 * only a position from which a consumer can resume. Those are printed only in JSON output, and only
 * if the position has changed. */
static void show(struct watch_run *run, const hf_event *event)
{
    const hf_v1_watch_event *message = hf_event_message(event);
    /* A warehouse that is enabled or disabled is an event too, although it has no `op`. */
    bool is_event = event->op != 0 || (message != NULL && message->warehouse_change != NULL);
    bool position_changed = strcmp(run->position, event->position) != 0;
    if (position_changed) {
        free(run->position);
        run->position = memory_strdup(event->position);
    }
    if (is_event) {
        run->shown++;
    }
    if (run->cli->output == OUTPUT_JSON) {
        if (is_event || position_changed) {
            PRINT_JSON(render_watch_event,
                       is_event ? message : &(hf_v1_watch_event){.position = event->position});
        }
    } else if (is_event) {
        if (event->change != NULL) {
            tabulate_change(&run->table, event);
        } else if (event->expiring != NULL) {
            tabulate_expiring(&run->table, event->expiring);
        } else {
            tabulate_warehouse_change(&run->table, message);
        }
        table_flush(&run->table);
    }
}

static void write_if_due(struct watch_run *run)
{
    size_t pending = __fpending(stdout);
    uint64_t now_ns = clock_now_ns();
    if (pending >= WRITE_BYTES ||
        (pending > 0 && now_ns - run->written_ns >= WRITE_INTERVAL_MS * UINT64_C(1000000))) {
        stdout_flush();
        run->written_ns = now_ns;
    }
}

/* ---- the stream ---- */

/* Handles a poll that reached no node. Returns true to keep waiting, or false after reporting that
 * no node answered within the timeout at the start. */
static bool keep_waiting(struct watch_run *run, const hf_event *event)
{
    uint64_t waited_ms = (clock_now_ns() - run->outage_start_ns) / 1000000;
    /* The position is empty until a node has answered for the first time. Until then, the command
     * fails when the timeout passes. A later outage never ends the command. It is reported when it
     * has lasted a second. */
    if (run->position[0] == '\0' && waited_ms >= (uint64_t)run->cli->timeout_ms) {
        cli_fail_call(run->cli, event->verdict, event->message, NULL);
        return false;
    }
    if (run->position[0] != '\0' && !run->reported_outage && waited_ms >= 1000) {
        cli_note(run->cli, "the change feed is unavailable (%s); retrying", event->message);
        run->reported_outage = true;
    }
    return true;
}

static bool open_watch(struct watch_run *run, const hf_watch_options *options)
{
    hf_watch_close(run->watch);
    run->watch = hf_watch_open(run->cli->client, options);
    return run->watch != NULL || cli_fail(run->cli, EXIT_CODE_USAGE, "%s", hf_last_error());
}

/* libholdfast does not read the token file, which may have a new token by now. */
static bool resume_with_current_token(struct watch_run *run)
{
    hf_watch_options options = run->options;
    options.position = run->position;
    options.from_oldest = false;
    run->may_reload_token = false;
    cli_reload_token(run->cli);
    return open_watch(run, &options);
}

static bool poll_event(struct watch_run *run)
{
    hf_event *event;
    bool keep_going = true;
    uint32_t timeout_ms = __fpending(stdout) > 0 ? WRITE_INTERVAL_MS : POLL_MS;
    hf_verdict verdict = hf_watch_next(run->watch, timeout_ms, &event);
    if (verdict != HF_OK) {
        stdout_flush();
    }
    if (verdict == HF_OK) {
        run->is_served = true;
        run->reported_outage = false;
        run->may_reload_token = true;
        show(run, event);
        write_if_due(run);
    } else if (verdict == HF_DENIED && run->may_reload_token) {
        keep_going = resume_with_current_token(run);
    } else if (verdict == HF_UNREACHABLE) {
        if (run->is_served) {
            run->outage_start_ns = clock_now_ns();
        }
        run->is_served = false;
        keep_going = keep_waiting(run, event);
    } else {
        cli_fail_call(run->cli, verdict, event->message, NULL);
        keep_going = false;
    }
    hf_free(event);
    return keep_going;
}

static void follow(struct watch_run *run)
{
    const struct sigaction stop_action = {.sa_handler = on_signal};
    if (!open_watch(run, &run->options)) {
        return;
    }
    static char buffer[1 << 16];
    setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
    sigaction(SIGINT, &stop_action, NULL);
    sigaction(SIGTERM, &stop_action, NULL);
    run->position = memory_strdup("");
    run->outage_start_ns = clock_now_ns();
    table_begin(&run->table, stdout, headings);
    /* Rows are printed one at a time, so the column widths must be set in advance. */
    run->table.widths[1] = strlen("RECOVERED"); /* OP */
    run->table.widths[2] = 12;                  /* SKU */
    while (is_interrupted == 0 && !ferror(stdout)) {
        if (!poll_event(run)) {
            break;
        }
        if (run->exit_after != 0 && run->shown >= run->exit_after) {
            break;
        }
    }
    hf_watch_close(run->watch);
    table_free(&run->table);
    if (run->position[0] != '\0') {
        stdout_flush();
        cli_note(run->cli, "to resume, use: --from %s", run->position);
    }
    free(run->position);
}

/* ---- the command line ---- */

static const char *op_name(int op)
{
    return hf_history_op_name((hf_history_op)op);
}

/* Returns true if `op` is a known operation. Operation numbers are not contiguous. All unknown
 * numbers, such as -1, have the same placeholder name. */
static bool is_op(int op)
{
    return strcmp(op_name(op), op_name(-1)) != 0;
}

static bool refuse_op(struct cli *cli, const char *word, size_t len)
{
    struct buffer text = {0};
    buffer_printf(&text, "--op: invalid value \"%.*s\"; expected one of ", (int)len, word);
    for (int op = 1; op <= LAST_OP; op++) {
        if (is_op(op)) {
            buffer_printf(&text, "%s%s", op > 1 ? ", " : "", op_name(op));
        }
    }
    buffer_append(&text, "", 1);
    cli_usage_error(cli, (const char *)text.data);
    buffer_free(&text);
    return false;
}

/* Parses the value of --op, such as "low_stock,RECOVERED". Case is ignored. */
static bool take_ops(struct watch_run *run, const char *text)
{
    for (const char *at = text; at != NULL;) {
        size_t len = strcspn(at, ",");
        int op = 1;
        /* Find the operation whose name is the `len` characters at `at`. */
        while (op <= LAST_OP && (!is_op(op) || strlen(op_name(op)) != len ||
                                 strncasecmp(op_name(op), at, len) != 0)) {
            op++;
        }
        if (op > LAST_OP) {
            return refuse_op(run->cli, at, len);
        }
        if (run->options.op_count == LIMIT_WATCHED) {
            return cli_usage_error(run->cli, "--op lists too many operations");
        }
        run->ops[run->options.op_count++] = (hf_history_op)op;
        at = at[len] == ',' ? at + len + 1 : NULL;
    }
    run->options.ops = run->ops;
    return true;
}

/* Checks --op against --expiring. If both are given, adds EXPIRING to the operations, so that --op
 * does not hide those events. */
static bool apply_expiring_option(struct watch_run *run)
{
    bool lists_expiring = false;
    for (size_t i = 0; i < run->options.op_count; i++) {
        lists_expiring = lists_expiring || run->ops[i] == HF_OP_EXPIRING;
    }
    if (run->options.expiring_ahead_ms == 0) {
        return !lists_expiring ||
               cli_usage_error(run->cli, "--op expiring requires --expiring TIME");
    }
    if (run->options.op_count > 0 && !lists_expiring && run->options.op_count < LIMIT_WATCHED) {
        run->ops[run->options.op_count++] = HF_OP_EXPIRING;
    }
    return true;
}

static struct watch_run run = {.options = HF_WATCH_OPTIONS};
static const char *ops;
static uint32_t warehouse;

static void run_watch(struct cli *cli)
{
    run.cli = cli;
    run.options.skus = (const char *const *)cli->arguments.operands;
    run.options.sku_count = (size_t)cli->arguments.operand_count;
    run.options.warehouses = &warehouse;
    run.options.warehouse_count = warehouse != 0 ? 1 : 0;
    if (take_ops(&run, ops) && apply_expiring_option(&run) && cli_connect(cli)) {
        follow(&run);
    }
}

const struct subcommand watch_subcommand = {
    .name = "watch",
    .title = "Stream changes as they happen",
    .operands = "[SKU]...",
    .operands_max = LIMIT_WATCHED,
    .summary = "Stream changes as they happen, for all SKUs or the given ones.",
    .details = "On exit, the position to resume from with --from is printed to standard error. In "
               "JSON output, every line has a position. A consumer that stores it with each event "
               "receives every event exactly once, even if nodes or this program fail.\n\n"
               "A JSON line with only a position means that no matching event occurred up to that "
               "position.",
    .examples = "holdfast watch apple pear\n"
                "holdfast watch --op low_stock,recovered -o json\n",
    .options = OPTIONS(
        TEXT_OPTION("from", &run.options.position, "POSITION", INT64_C(2) * LIMIT_PAGE_TOKEN_BYTES,
                    "Resume after the event at this position", .excludes = "from-oldest"),
        FLAG_OPTION("from-oldest", &run.options.from_oldest,
                    "Start at the oldest retained change instead of now"),
        ID_OPTION("sku-prefix", &run.options.sku_prefix, "TEXT",
                  "Also watch SKUs with this prefix"),
        WAREHOUSE_OPTION("warehouse", &warehouse, "Show only this warehouse"),
        ID_OPTION("op", &ops, "OP,...",
                  "Show only these operations, such as sold_out,back_in_stock"),
        ID_OPTION("order", &run.options.order_id, "ORDER", "Show only events of this order"),
        DURATION_OPTION("expiring", &run.options.expiring_ahead_ms, 1,
                        INT64_C(24) * 3600 * 1000 * LIMIT_TTL_DAYS,
                        "Also report holds that expire within this time"),
        NUMBER_OPTION("exit-after", &run.exit_after, "N", 1, INT64_MAX,
                      "Exit after N events (default: run until Ctrl-C)")),
    .run = run_watch,
};
