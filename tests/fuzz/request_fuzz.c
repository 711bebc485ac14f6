/*
 * request_fuzz.c - whatever clients ask of the ledger is refused, or can be applied: a command that
 * every node fails at would stop them all. What it leaves behind is sound, and reads can be
 * answered from it.
 *
 * An input is one request after another: which method, how much time has passed, how long the
 * message is, the message.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "base/limits.h"
#include "memory_store.h"
#include "query/query_parts.h"
#include "requests/admission.h"
#include "watch/watch_position.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define BEGIN_MS INT64_C(1766500000000)

struct world {
    struct memory_store *store;
    struct ledger *ledger;
    uint64_t index;
    int64_t now_ms;
};

/* What decodes, and is used again and again. */
static struct admission *admission;
static struct arena requests;
static struct arena replies;

static void fail(const char *what, const char *why)
{
    fprintf(stderr, "%s: %s\n", what, why);
    abort();
}

static void begin_entry(const struct world *world, unsigned version, struct buffer *entry)
{
    const struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = (uint16_t)version,
        .time_ms = world->now_ms,
    };
    ledger_entry_begin(entry, &header);
}

/* Takes the entry. False: a node would stop here. */
static bool apply(struct world *world, struct buffer *entry, uint32_t commands, struct error *error)
{
    ledger_entry_finish(entry, commands);
    world->index++;
    bool good = ledger_apply(world->ledger, world->index, buffer_bytes(entry), NULL, NULL, error);
    buffer_free(entry);
    return good;
}

static struct world open_world(void)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    struct world world = {.store = memory_store_new(), .now_ms = BEGIN_MS};
    struct buffer entry = {0};
    struct error error;
    world.ledger = ledger_open(memory_store_interface(world.store), &error);
    begin_entry(&world, LEDGER_VERSION_FIRST, &entry);
    ledger_command_encode(&entry, &raise);
    if (!apply(&world, &entry, 1, &error)) {
        fail("the first entry", error.text);
    }
    return world;
}

static void look_at(const struct world *world)
{
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    if (!ledger_audit_run(memory_store_interface(world->store), audit, &error)) {
        fail("a state that can't be read", error.text);
    }
    if (audit->violation_count != 0) {
        fail("a state that is not sound", audit->violations[0]);
    }
    if (!hash128_equal(audit->recomputed_digest, ledger_digest(world->ledger))) {
        fail("a state", "its digest is another one");
    }
    free(audit);
}

/* ---- requests ---- */

/* Of the command at this place of Command; beyond them an Execute. */
static void take_command(struct world *world, unsigned place, struct bytes message)
{
    const ProtobufCMessageDescriptor *commands = &holdfast__v1__command__descriptor;
    struct admitted admitted = {.ledger_version = LEDGER_VERSION};
    struct error error;
    bool good =
        place < commands->n_fields
            ? admission_command(admission, (enum ledger_command_kind)commands->fields[place].id,
                                message, &admitted, &error)
            : admission_execute(admission, message, &admitted, &error);
    if (good) {
        struct buffer entry = {0};
        begin_entry(world, LEDGER_VERSION, &entry);
        ledger_entry_append_encoded(&entry, buffer_bytes(&admitted.encoded));
        if (!apply(world, &entry, admitted.command_count, &error)) {
            fail("an entry that no node can apply", error.text);
        }
    }
    buffer_free(&admitted.encoded);
}

/* As it stands in a log. False: a node would stop here. */
static bool take_logged(struct world *world, struct bytes command)
{
    struct buffer entry = {0};
    struct error error;
    begin_entry(world, LEDGER_VERSION, &entry);
    ledger_entry_append_encoded(&entry, command);
    return apply(world, &entry, 1, &error);
}

/* Where a reader of events says that it stands: one position has one text. */
static void take_position(struct bytes message)
{
    struct buffer text = {0};
    struct buffer again = {0};
    struct watch_position position;
    struct error error;
    buffer_printf(&text, "%.*s", (int)message.len, (const char *)message.data);
    buffer_append(&text, "", 1);
    if (watch_position_read((const char *)text.data, &position, &error)) {
        watch_position_write(&again, &position);
        if (strcmp((const char *)text.data, (const char *)again.data) != 0) {
            fail("a position", (const char *)again.data);
        }
    }
    buffer_free(&text);
    buffer_free(&again);
}

static void take_read(struct world *world, const ProtobufCMessageDescriptor *type,
                      struct bytes message)
{
    const struct query *query = query_of(type);
    const struct query_state state = {
        .ledger = world->ledger, .applied_index = world->index, .now_ms = world->now_ms};
    struct query_freshness freshness;
    struct buffer response = {0};
    struct error error;
    if (query_check(query, &requests, message, &freshness, &error) &&
        query_run(query, &requests, &replies, &state, message, &response, &error) == QUERY_FAILED) {
        fail(type->name, error.text);
    }
    buffer_free(&response);
}

/* False: it can't go on. */
static bool take_request(struct world *world, uint8_t method, struct bytes message)
{
    static const ProtobufCMessageDescriptor *const reads[] = {
#define X(Name, name, ...) &holdfast__v1__##name##_request__descriptor,
        QUERIES(X)
#undef X
    };
    unsigned commands = holdfast__v1__command__descriptor.n_fields + 1;
    unsigned methods = commands + sizeof reads / sizeof reads[0];
    unsigned place = method % (methods + 2);
    if (place < commands) {
        take_command(world, place, message);
    } else if (place < methods) {
        take_read(world, reads[place - commands], message);
    } else if (place == methods) {
        take_position(message);
    } else {
        return take_logged(world, message);
    }
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (admission == NULL) {
        admission = admission_new();
        arena_init(&requests, LIMIT_DECODE_BYTES);
        arena_init(&replies, LIMIT_REPLY_ARENA_BYTES);
    }
    struct world world = open_world();
    struct reader in = reader_of(bytes_of(data, size));
    bool goes_on = true;
    while (goes_on && reader_left(&in) >= 4) {
        uint8_t method = read_u8(&in);
        world.now_ms += INT64_C(1) << read_u8(&in) % 34; /* half a year at most */
        size_t len = read_u16(&in);
        size_t left = reader_left(&in);
        struct bytes message = read_raw(&in, len < left ? len : left);
        /* A copy that ends where it ends: what is read beyond it is seen. */
        uint8_t *copy = memory_copy(message.data, message.len);
        goes_on = take_request(&world, method, bytes_of(copy, message.len));
        free(copy);
    }
    if (goes_on) {
        look_at(&world);
    }
    ledger_close(world.ledger);
    memory_store_free(world.store);
    return 0;
}
