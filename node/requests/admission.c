/*
 * admission.c - see admission.h.
 *
 * Each command is decoded (command_reader.c), validated by the ledger, checked against the
 * cluster's ledger version, and passed to the caller's hooks. It is encoded immediately afterwards,
 * because the decoded command points into the request message.
 */
#include "admission.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/event_time.h"
#include "base/limits.h"
#include "command_description.h"
#include "command_reader.h"
#include "core/proposal.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "json_input.h"
#include "read_only.h"
#include "return_ids.h"
#include "version_refusal.h"

/* The log uses fixed-width fields where protobuf uses few bytes or none. A buffer of twice the
 * message's size plus this margin holds nearly every command without growing. */
#define ENCODING_MARGIN_BYTES 64

struct admission {
    struct hot_skus *hot_skus;
    struct command_reader *reader;
};

struct admission *admission_new(void)
{
    struct admission *admission = memory_zalloc(sizeof *admission);
    admission->hot_skus = hot_skus_new();
    admission->reader = command_reader_new();
    return admission;
}

void admission_free(struct admission *admission)
{
    command_reader_free(admission->reader);
    hot_skus_free(admission->hot_skus);
    free(admission);
}

struct hot_skus *admission_hot_skus(const struct admission *admission)
{
    return admission->hot_skus;
}

/* ---- one command ---- */

/* The command that is being read. */
struct decoding {
    struct admission *admission;
    const char *request; /* name of the request message; NULL until one is read */
    struct ledger_command command;
    uint8_t overridden; /* from command_drop_overrides */
};

/* Checks that the metadata is empty or a JSON object. The ledger does not check that, because it
 * treats metadata as plain text. */
static bool check_metadata(struct bytes metadata, struct error *error)
{
    if (metadata.len == 0) {
        return true;
    }
    if (!ledger_text_check("metadata", metadata, error)) {
        return false;
    }
    struct json_input input = json_input_of(metadata);
    struct json_value value;
    bool is_object = json_take_value(&input, &value) && value.kind == VALUE_OBJECT;
    bool is_valid = is_object && json_skip_value(&input, &value) && json_take_end(&input);
    if (!is_object) {
        error_set(error, "metadata must be a JSON object, such as {\"till\": 7}");
    } else if (!is_valid) {
        error_set(error, "metadata is not valid JSON: expected %s at byte %zu", input.expected,
                  metadata.len - input.left.len + 1);
    }
    json_input_close(&input);
    return is_valid;
}

/* A time this early is a mistake, such as seconds in place of milliseconds. Every observation would
 * supersede it, so the command would succeed and change nothing. 0 means that it is not given. */
static bool check_event_time(const char *field, int64_t time_ms, struct error *error)
{
    return time_ms == 0 || time_ms >= EARLIEST_EVENT_MS ||
           error_set(
               error,
               "%s is before the year 2000; check that seconds were not passed as milliseconds",
               field);
}

static bool check_event_times(const struct ledger_command *command, struct error *error)
{
    return check_event_time("occurred_at", command->occurred_at_ms, error) &&
           check_event_time("as_of", command->as_of_ms, error) &&
           check_event_time("counted_at", command->counted_at_ms, error) &&
           check_event_time("orders_until", command->orders_until_ms, error);
}

static bool decode(struct decoding *decoding, struct message_reading *reading, unsigned kind,
                   struct bytes message)
{
    struct command_reader *reader = decoding->admission->reader;
    decoding->request = command_request_name(reader, kind);
    return command_read(reader, reading, kind, message, &decoding->command) &&
           check_event_times(&decoding->command, reading->error) &&
           check_metadata(decoding->command.metadata, reading->error);
}

/* Adds an order's SKUs to the statistics of frequently ordered SKUs. */
static void count_skus(const struct decoding *decoding)
{
    const struct ledger_command *command = &decoding->command;
    bool is_order = command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW;
    if (!is_order) {
        return;
    }
    for (uint32_t i = 0; i < command->line_count; i++) {
        hot_skus_add(decoding->admission->hot_skus, command->lines[i].sku);
    }
}

/* Replaces the command's actor with the authenticated user, if there is one. */
static void set_actor(struct ledger_command *command, const struct admitted *admitted)
{
    if (admitted->actor.len > 0) {
        command->actor = admitted->actor;
    }
}

/* Lets a program send `reactivate` and `reuse_id` before the ledger version is raised. The log must
 * not have them until then, because the previous release does not know them. */
static void drop_overrides(struct decoding *decoding, struct admitted *admitted)
{
    if (admitted->ledger_version < LEDGER_VERSION_OVERRIDES) {
        decoding->overridden = command_drop_overrides(&decoding->command);
        admitted->has_dropped_override |= decoding->overridden != 0;
    }
}

/* Checks a valid command against the caller's permissions, its rate limits and read-only mode. */
static bool is_permitted(struct ledger_command *command, const struct admitted *admitted,
                         struct error *error)
{
    if (admitted->authorize != NULL &&
        !admitted->authorize(admitted->authorization, command, error)) {
        return false;
    }
    if (admitted->count != NULL && command->kind != LEDGER_BATCH &&
        !admitted->count(admitted->rate_count, command->kind, error)) {
        return false;
    }
    return admitted->read_only == NULL || read_only_allows(command) ||
           command->kind == LEDGER_BATCH || /* a batch's commands were checked one by one */
           error_refuse(error, ERROR_PRECONDITION, "%s", admitted->read_only);
}

/* Refuses a return with both lines and `all`. From ledger version 7 on, also refuses a return with
 * neither, and a Deduct with `final` and no lines. Clears `all`, which is neither logged nor
 * hashed, so that a retry still matches if a newer library adds it. */
static bool check_line_selection(struct ledger_command *command, const struct admitted *admitted,
                                 struct error *error)
{
    bool is_return = command->kind == LEDGER_RETURN_ORDER;
    if (command->all) {
        command->all = false;
        return command->line_count == 0 ||
               error_set(error, "ReturnOrder has both lines and `all`; send only one of them");
    }
    if (command->line_count != 0 || !(is_return || command->final) ||
        admitted->ledger_version < LEDGER_VERSION_EXPLICIT_LINES) {
        return true;
    }
    return error_set(error, "%s",
                     is_return ? "ReturnOrder has no lines. List the returned units, or set `all` "
                                 "(--all on the command line) to restock the whole order"
                               : "Deduct has `final` but no lines. List the shipped units, or omit "
                                 "`final` to deduct the whole order");
}

static void encode(struct decoding *decoding, struct admitted *admitted)
{
    struct ledger_command *command = &decoding->command;
    if (admitted->hook != NULL) {
        admitted->hook->on_command(admitted->hook, admitted->command_count, command);
    }
    ledger_command_encode(&admitted->encoded, command);
    if (admitted->ledger_version == LEDGER_VERSION_OVERRIDES - 1 && command->kind != LEDGER_BATCH) {
        command_describe(&admitted->descriptions, command, decoding->overridden);
    }
    admitted->command_count++;
    admitted->has_reservation |= proposal_is_reservation(command);
    admitted->has_return |= command->kind == LEDGER_RETURN_ORDER;
    /* needs_disk_reserve makes the node refuse the call when disk space is low. Commands that
     * revoke access are exempt, and so are settings, which can free space. A LEDGER_BATCH is
     * skipped here, because admit_atomic takes the flag from the commands in the batch. */
    admitted->needs_disk_reserve |= command->kind != LEDGER_BATCH &&
                                    command->kind != LEDGER_CHANGE_SETTINGS &&
                                    !command_is_revocation(command);
}

static bool admit(struct decoding *decoding, struct admitted *admitted, struct error *error)
{
    struct ledger_command *command = &decoding->command;
    struct ledger_command_form form;
    command->resent |= admitted->resent;
    /* This flag ties the request id to the authenticated user. Older ledger versions do not support
     * it. */
    command->authenticated = admitted->actor.len > 0 && command->request_id.len > 0 &&
                             admitted->ledger_version >= LEDGER_VERSION_REQUEST_OWNERS;
    set_actor(command, admitted);
    drop_overrides(decoding, admitted);
    if (!ledger_command_check(command, &form, error) && form.verdict != LEDGER_OVERFLOW) {
        return false; /* an overflow is admitted, because the ledger reports it as a verdict */
    }
    if (form.since > admitted->ledger_version) {
        return version_refuse(error, decoding->request, form.since, admitted->ledger_version);
    }
    if (!check_line_selection(command, admitted, error) ||
        !is_permitted(command, admitted, error)) {
        return false;
    }
    if (command->kind == LEDGER_RETURN_ORDER ||
        (command->kind == LEDGER_BATCH && admitted->has_return)) {
        command->lasting_id =
            admitted->ledger_version >= LEDGER_VERSION_LASTING_IDS && return_id_is_lasting(command);
    }
    /* If the wall clocks jump far ahead of ledger time, ledger versions below 5 refuse a correct
     * requested_at as too far in the future. To avoid that, replace a requested_at in the affected
     * range (see core_request_times). The replacement can cause the request id to be purged early.
     * It is therefore made only if the order id is enough to recognize a retry. */
    if (command->requested_at_ms > admitted->times.after_ms &&
        command->requested_at_ms <= admitted->times.until_ms && command->order_id.len != 0 &&
        !ledger_command_needs_request_id(command)) {
        command->requested_at_ms = admitted->times.replacement_ms;
    }
    count_skus(decoding);
    encode(decoding, admitted);
    admitted->line_count += ledger_command_weight(command);
    return true;
}

bool admission_command(struct admission *admission, enum ledger_command_kind kind,
                       struct bytes message, struct admitted *admitted, struct error *error)
{
    struct decoding decoding = {.admission = admission};
    struct message_reading reading = {.error = error};
    buffer_reserve(&admitted->encoded, ENCODING_MARGIN_BYTES + 2 * message.len);
    return decode(&decoding, &reading, kind, message) && admit(&decoding, admitted, error);
}

/* ---- Execute ---- */

struct batch {
    struct decoding decoding;
    struct admitted *admitted;
    size_t count;
    bool atomic;
    struct ledger_command batch_command; /* the fields that apply to the whole batch */
};

/* The visitor for the first pass over an ExecuteRequest. Counts the commands and reads the other
 * fields. This needs its own pass, because those fields may follow the commands, as when a client
 * appends `resent` to a retry. */
static bool scan_batch_field(void *context, struct message_reading *reading,
                             const ProtobufCFieldDescriptor *field, uint64_t value,
                             struct bytes part)
{
    struct batch *batch = context;
    if (strcmp(field->name, "commands") == 0) {
        batch->count++;
    } else if (strcmp(field->name, "atomic") == 0) {
        batch->atomic = value != 0;
    } else if (strcmp(field->name, "request_id") == 0) {
        batch->batch_command.request_id = part;
    } else if (strcmp(field->name, "requested_at") == 0) {
        return command_read_time(&ledger_fields[LEDGER_FIELD_requested_at], reading, field, part,
                                 &batch->batch_command.requested_at_ms);
    } else {
        assert(strcmp(field->name, "resent") == 0);
        batch->batch_command.resent = value != 0;
    }
    return true;
}

/* Decodes the member of Command's oneof. If there are several, the last one wins, as in
 * protobuf. */
static bool decode_oneof_member(void *context, struct message_reading *reading,
                                const ProtobufCFieldDescriptor *field, uint64_t, struct bytes part)
{
    return decode(context, reading, field->id, part);
}

static bool admit_batch_command(void *context, struct message_reading *reading,
                                const ProtobufCFieldDescriptor *field, uint64_t, struct bytes part)
{
    struct batch *batch = context;
    struct error *error = reading->error;
    unsigned at = batch->admitted->command_count;
    if (strcmp(field->name, "commands") != 0) {
        return true;
    }
    batch->decoding.request = NULL;
    if (!message_read(reading, field->descriptor, part, decode_oneof_member, &batch->decoding)) {
        return error_wrap(error, "commands[%u]", at);
    }
    if (batch->decoding.request == NULL) {
        return error_set(error, "commands[%u] is empty", at);
    }
    /* For an atomic batch, admit_atomic does the full validation later. Here each command is
     * checked and encoded as a member of the batch. */
    if (batch->atomic) {
        set_actor(&batch->decoding.command, batch->admitted);
        drop_overrides(&batch->decoding, batch->admitted);
        if (!ledger_batch_member_check(&batch->decoding.command, error) ||
            !check_line_selection(&batch->decoding.command, batch->admitted, error) ||
            !is_permitted(&batch->decoding.command, batch->admitted, error)) {
            return error_wrap(error, "commands[%u]", at);
        }
        count_skus(&batch->decoding);
        encode(&batch->decoding, batch->admitted);
        return true;
    }
    batch->decoding.command.resent |= batch->batch_command.resent;
    if (!admit(&batch->decoding, batch->admitted, error)) {
        return error_wrap(error, "commands[%u]", at);
    }
    return batch->admitted->line_count <= LIMIT_LINES ||
           error_set(error, "commands[0..%u] have more than %d lines in total", at, LIMIT_LINES);
}

/* Admits an atomic batch as a single LEDGER_BATCH command. Its commands are first encoded into
 * `members`. Those bytes then become the payload of the batch command. */
static bool admit_atomic(struct batch *batch, struct bytes message, struct admitted *admitted,
                         struct error *error)
{
    struct message_reading reading = {.error = error};
    struct admitted members = {.ledger_version = admitted->ledger_version,
                               .actor = admitted->actor,
                               .authorize = admitted->authorize,
                               .authorization = admitted->authorization,
                               .count = admitted->count,
                               .rate_count = admitted->rate_count,
                               .read_only = admitted->read_only,
                               .hook = admitted->hook};
    const ProtobufCMessageDescriptor *descriptor = &holdfast__v1__execute_request__descriptor;
    batch->admitted = &members;
    admitted->hook = NULL; /* trace the batch's commands, but not the batch itself */
    bool ok = message_read(&reading, descriptor, message, admit_batch_command, batch);
    if (ok) {
        admitted->needs_disk_reserve = members.needs_disk_reserve;
        admitted->has_reservation = members.has_reservation;
        admitted->has_return = members.has_return;
        admitted->has_dropped_override = members.has_dropped_override;
        batch->batch_command.kind = LEDGER_BATCH;
        batch->batch_command.commands =
            (struct ledger_commands){members.command_count, buffer_bytes(&members.encoded)};
        batch->decoding.request = descriptor->short_name;
        batch->decoding.command = batch->batch_command;
        ok = admit(&batch->decoding, admitted, error);
    }
    admitted->descriptions = members.descriptions;
    buffer_free(&members.encoded);
    return ok;
}

bool admission_execute(struct admission *admission, struct bytes message, struct admitted *admitted,
                       struct error *error)
{
    const ProtobufCMessageDescriptor *descriptor = &holdfast__v1__execute_request__descriptor;
    struct batch batch = {.decoding = {.admission = admission}, .admitted = admitted};
    struct message_reading reading = {.error = error};
    if (!message_read(&reading, descriptor, message, scan_batch_field, &batch)) {
        return false;
    }
    if (batch.count == 0) {
        return error_set(error, "ExecuteRequest.commands is empty");
    }
    if (batch.count > LIMIT_BATCH_COMMANDS) {
        return error_set(error, "%zu commands: one Execute takes at most %d", batch.count,
                         LIMIT_BATCH_COMMANDS);
    }
    if (batch.atomic) {
        return admit_atomic(&batch, message, admitted, error);
    }
    if (batch.batch_command.request_id.len != 0 || batch.batch_command.requested_at_ms != 0) {
        return error_set(error, "request_id and requested_at can be set on Execute only if it is "
                                "atomic. Otherwise set them on each command");
    }
    return message_read(&reading, descriptor, message, admit_batch_command, &batch);
}

bool admission_call(struct admission *admission, enum ledger_command_kind kind,
                    struct bytes message, struct admitted *admitted, struct error *error)
{
    return kind == 0 ? admission_execute(admission, message, admitted, error)
                     : admission_command(admission, kind, message, admitted, error);
}
