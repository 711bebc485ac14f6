/*
 * clocks.c - nemeses (fault injectors) that make wall clocks jump, run at the wrong rate, or
 * alternate between two offsets.
 *
 * Only a minority of the nodes is affected. Ledger time follows the clocks of a majority
 * (docs/internals/replication.md), and the guarantees about holds are stated in ledger time. A
 * clock fault belongs to a node id, so it survives a restart of the node. Stopping the fault resets
 * all clocks. Before the reset, `stop` records the clock offsets that an unaffected node has
 * measured.
 *
 * The run ends with an error if a clock's control file cannot be written.
 */
#include "nemesis_helpers.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define CALL_TIMEOUT_MS 1000

/* Picks a random minority of the members. The list is empty if there are fewer than three. */
static struct host_list pick_minority(struct nemesis_context *context)
{
    struct host_list nodes = nemesis_members(context);
    nemesis_shuffle(context, &nodes);
    nodes.count = nodes.count < 3 ? 0 : 1 + nemesis_draw(context, (nodes.count - 1) / 2);
    return nodes;
}

/* Returns a random offset in seconds, forward or backward. It is up to 10 seconds, up to 10
 * minutes or up to 10 hours, with equal probability. */
static double draw_offset_s(struct nemesis_context *context)
{
    static const double scales_s[] = {1, 60, 3600};
    double scale_s = scales_s[nemesis_draw(context, 3)];
    double offset_s = scale_s * (double)(1 + nemesis_draw(context, 10000)) / 1000;
    return nemesis_draw(context, 2) == 0 ? offset_s : -offset_s;
}

/* Sets the node's clock to `offset`, in libfaketime's syntax. NULL resets the clock. */
static bool set_clock(struct nemesis_context *context, uint32_t id, const char *offset,
                      struct error *error)
{
    return nodes_state(context->nodes, id) == NODE_GONE ||
           nodes_set_clock(context->nodes, id, offset, error);
}

/* Gives each node of a minority a random clock offset, or a random rate if changes_rate is set. */
static bool start_jump_or_skew(struct nemesis_context *context, bool changes_rate, void **state,
                               struct buffer *value, struct error *error)
{
    struct host_list nodes = pick_minority(context);
    bool ok = true;
    buffer_printf(value, "{:clocks {");
    for (uint32_t i = 0; ok && i < nodes.count; i++) {
        char offset[64];
        if (changes_rate) {
            /* libfaketime's syntax for no offset and a rate, here from 0.5 to 2. */
            snprintf(offset, sizeof offset, "+0 x%.3f",
                     0.5 + (double)nemesis_draw(context, 1501) / 1000);
        } else {
            snprintf(offset, sizeof offset, "%+.3f", draw_offset_s(context));
        }
        nemesis_write_host(value, context, nodes.ids[i]);
        buffer_printf(value, " \"%s\" ", offset);
        ok = set_clock(context, nodes.ids[i], offset, error);
    }
    buffer_printf(value, "}}");
    *state = memory_copy(&nodes, sizeof nodes);
    return ok;
}

static bool start_jump(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *error)
{
    return start_jump_or_skew(context, false, state, value, error);
}

static bool start_skew(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *error)
{
    return start_jump_or_skew(context, true, state, value, error);
}

/* Returns the member with this id, or NULL if it is missing or its clock offset is unknown. */
static const hf_member *find_member(const hf_status *status, uint32_t id)
{
    for (size_t i = 0; i < status->member_count; i++) {
        if (status->members[i].node_id == id && status->members[i].clock_is_known) {
            return &status->members[i];
        }
    }
    return NULL;
}

/* Returns a running node whose clock is correct, or 0 if there is none. */
static uint32_t find_unaffected(struct nemesis_context *context, const struct host_list *affected)
{
    struct host_list running = nemesis_nodes_in_state(context, NODE_RUNNING);
    for (uint32_t i = 0; i < running.count; i++) {
        uint32_t k = 0;
        while (k < affected->count && affected->ids[k] != running.ids[i]) {
            k++;
        }
        if (k == affected->count) {
            return running.ids[i];
        }
    }
    return 0;
}

/* Writes the measured clock offsets in milliseconds, as in {:seen {"n1" 19987 "n3" nil}}. An
 * unknown offset is written as nil. */
static void write_measured_offsets(struct nemesis_context *context, const struct host_list *nodes,
                                   struct buffer *value)
{
    static const hf_call_options options = {.timeout_ms = CALL_TIMEOUT_MS};
    struct error error;
    hf_status *status = NULL;
    uint32_t observer_id = find_unaffected(context, nodes);
    hf_client *client = observer_id != 0 ? nodes_operator(context->nodes, &error) : NULL;
    bool has_status =
        client != NULL && hf_get_status(client, nodes_endpoint(context->nodes, observer_id),
                                        &options, &status) == HF_OK;
    buffer_printf(value, "{:seen {");
    for (uint32_t i = 0; i < nodes->count; i++) {
        const hf_member *member = has_status ? find_member(status, nodes->ids[i]) : NULL;
        buffer_printf(value, "%s", i > 0 ? " " : "");
        nemesis_write_host(value, context, nodes->ids[i]);
        if (member != NULL) {
            buffer_printf(value, " %" PRId64, member->clock_offset_ms);
        } else {
            buffer_printf(value, " nil");
        }
    }
    buffer_printf(value, "}}");
    hf_free(status);
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *value,
                 struct error *error)
{
    struct host_list *nodes = state;
    bool ok = true;
    write_measured_offsets(context, nodes, value);
    for (uint32_t i = 0; ok && i < nodes->count; i++) {
        ok = set_clock(context, nodes->ids[i], NULL, error);
    }
    free(nodes);
    return ok;
}

/* Ticks between two changes of the clocks. Nodes reread their clock file once per second (nodes.h),
 * so faster changes would be missed. */
#define STROBE_TICKS (1200 / NEMESIS_TICK_MS)

struct strobe {
    struct host_list nodes;
    char offset[64];
    bool is_reset; /* the clocks are correct now, so the next change applies the offset */
    uint32_t ticks;
};

static bool tick_strobe(struct nemesis_context *context, void *state, struct error *error)
{
    struct strobe *strobe = state;
    bool ok = true;
    if (strobe->ticks++ % STROBE_TICKS != 0) {
        return true;
    }
    for (uint32_t i = 0; ok && i < strobe->nodes.count; i++) {
        ok = set_clock(context, strobe->nodes.ids[i], strobe->is_reset ? strobe->offset : NULL,
                       error);
    }
    strobe->is_reset = !strobe->is_reset;
    return ok;
}

static bool start_strobe(struct nemesis_context *context, void **state, struct buffer *value,
                         struct error *error)
{
    struct strobe *strobe = memory_zalloc(sizeof *strobe);
    strobe->nodes = pick_minority(context);
    strobe->is_reset = true;
    snprintf(strobe->offset, sizeof strobe->offset, "%+.3f", draw_offset_s(context));
    buffer_printf(value, "{:nodes ");
    nemesis_write_hosts(value, context, &strobe->nodes);
    buffer_printf(value, " :between [\"+0\" \"%s\"] :every-ms %u}", strobe->offset,
                  STROBE_TICKS * NEMESIS_TICK_MS);
    *state = strobe;
    return tick_strobe(context, strobe, error);
}

static bool stop_strobe(struct nemesis_context *context, void *state, struct buffer *value,
                        struct error *error)
{
    struct strobe *strobe = state;
    void *nodes = memory_copy(&strobe->nodes, sizeof strobe->nodes);
    free(strobe);
    return stop(context, nodes, value, error);
}

#define KIND "clock"

const struct nemesis nemesis_clock_jump = {
    .name = "clock-jump",
    .kind = KIND,
    .help = "the wall clocks of a minority jump forward or backward by seconds to hours",
    .needs_clock_faults = true,
    .min_nodes = 3,
    .start = start_jump,
    .stop = stop,
};
const struct nemesis nemesis_clock_skew = {
    .name = "clock-skew",
    .kind = KIND,
    .help = "the wall clocks of a minority run at half to twice their rate",
    .needs_clock_faults = true,
    .min_nodes = 3,
    .start = start_skew,
    .stop = stop,
};
const struct nemesis nemesis_clock_strobe = {
    .name = "clock-strobe",
    .kind = KIND,
    .help = "the wall clocks of a minority alternate between two offsets, about once a second",
    .needs_clock_faults = true,
    .min_nodes = 3,
    .start = start_strobe,
    .stop = stop_strobe,
    .tick = tick_strobe,
};
