/*
 * damage.c - keeps the damage records in memory and in the file `damage`.
 *
 * For each record, the file holds kind (u8), source (u8), number (u64) and found_ms (i64), followed
 * by the file name and the message, each with a u16 length.
 */
#include "damage.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "base/planted.h"
#include "core/core_private.h"

#define NOTE_NAME "damage"

const char *damage_kind_name(enum damage_kind kind)
{
    static const char *const names[DAMAGE_KINDS] = {"state", "log", "manifest", "log-tail"};
    return names[kind];
}

const struct damage *damage_find(const struct core *core, enum damage_kind kind)
{
    return core->damages.is_present[kind] ? &core->damages.records[kind] : NULL;
}

bool damage_is_mismatch(const struct core *core)
{
    const struct damage *damage = damage_find(core, DAMAGE_STATE);
    return damage != NULL && damage->source == DAMAGE_BY_AUDIT;
}

bool damage_is_in_state_files(const struct core *core)
{
    return damage_find(core, DAMAGE_STATE) != NULL && !damage_is_mismatch(core);
}

const char *damage_repair_status(const struct core *core)
{
    /* The repair of lost log entries takes precedence. Such a loss can prevent an election, and
     * thus block other repairs that need a leader. */
    return damage_find(core, DAMAGE_LOG_TAIL) != NULL ? core->log_tail.status.text
                                                      : core->damages.status.text;
}

/* ---- the file ---- */

static void save(struct core *core)
{
    struct buffer note = {0};
    struct error error;
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        const struct damage *damage = damage_find(core, kind);
        if (damage != NULL) {
            write_u8(&note, (uint8_t)damage->kind);
            write_u8(&note, damage->source == DAMAGE_BY_USE ? DAMAGE_BY_USE : DAMAGE_BY_SCAN);
            write_u64(&note, damage->number);
            write_i64(&note, damage->found_ms);
            write_bytes16(&note, bytes_of_string(damage->file));
            write_bytes16(&note, bytes_of_string(damage->message));
        }
    }
    if (!core->failed &&
        !data_directory_store_note(core->directory, NOTE_NAME, buffer_bytes(&note), &error)) {
        core_fail(core, &error);
    }
    buffer_free(&note);
}

static void read_text(struct reader *in, char *text, size_t size)
{
    struct bytes stored = read_raw(in, read_u16(in));
    snprintf(text, size, "%.*s", (int)stored.len, stored.len > 0 ? (const char *)stored.data : "");
}

/* Returns false if the damage is in a state database that has since been replaced. For
 * DAMAGE_STATE, `number` is the database's generation, which changes with each replacement. The
 * database may have been replaced while a scan was reading it, or just before a crash that left the
 * record in the file. */
static bool is_current(const struct core *core, enum damage_kind kind, uint64_t number)
{
    return kind != DAMAGE_STATE || number == data_directory_generation(core->directory);
}

bool damage_load(struct core *core, struct error *error)
{
    struct buffer note = {0};
    bool found;
    if (!data_directory_load_note(core->directory, NOTE_NAME, &note, &found, error)) {
        return false;
    }
    struct reader in = reader_of(note.len > 0 ? buffer_bytes(&note) : BYTES_LITERAL(""));
    while (reader_left(&in) > 0 && !PLANTED(DAMAGE_FORGOTTEN)) {
        struct damage damage;
        uint8_t kind = read_u8(&in);
        damage.source = read_u8(&in) == DAMAGE_BY_USE ? DAMAGE_BY_USE : DAMAGE_BY_SCAN;
        damage.number = read_u64(&in);
        damage.found_ms = read_i64(&in);
        read_text(&in, damage.file, sizeof damage.file);
        read_text(&in, damage.message, sizeof damage.message);
        if (strcmp(damage.message, DAMAGE_MISMATCH_MESSAGE) == 0) {
            damage.source = DAMAGE_BY_AUDIT;
        }
        if (!in.failed && kind < DAMAGE_KINDS && is_current(core, kind, damage.number)) {
            damage.kind = kind;
            core->damages.records[kind] = damage;
            core->damages.is_present[kind] = true;
        }
    }
    buffer_free(&note);
    return true;
}

/* ---- reports ---- */

/* Returns true if a new report should replace the known record.
 * - For a log segment, `number` is the segment number. The later segment wins, because trimming it
 *   also removes earlier ones.
 * - For a lost log tail, `number` is the term. The later term wins, because a later loss includes
 *   the earlier ones.
 * - For other kinds, DAMAGE_BY_USE wins over DAMAGE_BY_SCAN, and both win over DAMAGE_BY_AUDIT. */
static bool supersedes(const struct damage *known, enum damage_source source, uint64_t number)
{
    bool is_of_log = known->kind == DAMAGE_LOG_SEGMENT || known->kind == DAMAGE_LOG_TAIL;
    if (is_of_log) {
        return number > known->number;
    }
    return source != known->source && (source == DAMAGE_BY_USE || known->source == DAMAGE_BY_AUDIT);
}

void damage_report(struct core *core, enum damage_kind kind, enum damage_source source,
                   uint64_t number, const char *file, const char *message)
{
    struct damages *damages = &core->damages;
    const struct damage *known = damage_find(core, kind);
    if (!is_current(core, kind, number) || (known != NULL && !supersedes(known, source, number))) {
        return;
    }
    struct damage *damage = &damages->records[kind];
    damage->kind = kind;
    damage->source = source;
    damage->number = number;
    damage->found_ms = core->env.wall_ms(core->env.context);
    snprintf(damage->file, sizeof damage->file, "%s", file);
    snprintf(damage->message, sizeof damage->message, "%s", message);
    if (known == NULL) {
        damages->found[kind]++;
        damages->mismatches += source == DAMAGE_BY_AUDIT;
    }
    damages->is_present[kind] = true;
    save(core);
    core->env.warn(core->env.context, "damage", damage->message);
    if (kind == DAMAGE_STATE && PLANTED(SCAN_HALTS)) {
        core_halt(core);
    }
}

void damage_report_mismatch(struct core *core)
{
    damage_report(core, DAMAGE_STATE, DAMAGE_BY_AUDIT, core->state_generation,
                  data_directory_state_path(core->directory), DAMAGE_MISMATCH_MESSAGE);
    digests_clear(core->digests); /* see applier_applied */
}

void damage_clear(struct core *core, enum damage_kind kind)
{
    if (core->damages.is_present[kind] && !(kind == DAMAGE_STATE && core_is_halted(core))) {
        core->damages.repaired[kind]++;
        damage_forget(core, kind);
    }
}

void damage_forget(struct core *core, enum damage_kind kind)
{
    core->damages.is_present[kind] = false;
    save(core);
}

/* Extracts the path of a state file from an error message. The path starts with `directory` and a
 * slash, and ends at a space or punctuation. Falls back to `directory` itself. */
static void find_file(const char *directory, const char *message, char file[DAMAGE_FILE_BYTES])
{
    size_t len = strlen(directory);
    for (const char *at = message; (at = strstr(at, directory)) != NULL; at += len) {
        if (at[len] == '/') {
            snprintf(file, DAMAGE_FILE_BYTES, "%.*s", (int)(len + strcspn(at + len, " :;,")), at);
            return;
        }
    }
    snprintf(file, DAMAGE_FILE_BYTES, "%s", directory);
}

/* Removes the advice to the operator from the end of a storage error, even if the advice is
 * truncated. That advice assumes that the node has to stop, and does not apply if the node repairs
 * itself. */
static void strip_advice(char *message)
{
    static const char *const advices[] = {"; " ADVICE_STATE_LOST, "; " ADVICE_NODE_LOST,
                                          "; put it back", "; put back"};
    for (char *at = message; (at = strchr(at, ';')) != NULL; at++) {
        for (size_t i = 0; i < sizeof advices / sizeof advices[0]; i++) {
            /* Compare only as many bytes as both strings have, so that a truncated advice matches
             * too. */
            size_t len = strlen(at) < strlen(advices[i]) ? strlen(at) : strlen(advices[i]);
            if (strncmp(at, advices[i], len) == 0) {
                *at = '\0';
                return;
            }
        }
    }
}

void damage_or_fail(struct core *core, enum damage_source source, const struct error *error)
{
    if (error->kind != ERROR_DAMAGED) {
        core_fail(core, error);
        return;
    }
    struct error finding = *error;
    char file[DAMAGE_FILE_BYTES];
    strip_advice(finding.text);
    find_file(data_directory_state_path(core->directory), finding.text, file);
    damage_report(core, DAMAGE_STATE, source, core->state_generation, file, finding.text);
    /* DAMAGE_BY_USE means that a read or write that the node needed has failed. The node then halts
     * (stops applying entries) until another member supplies a copy of the state. If there is no
     * other member, the damage is fatal. */
    if (source == DAMAGE_BY_USE && replica_members(core->replica, NULL, 0) < 2) {
        core_fail(core, error);
    } else if (source == DAMAGE_BY_USE && !PLANTED(HALTED_APPLIES)) {
        core_halt(core);
    }
}

bool damage_report_log_read(struct core *core, const struct error *error)
{
    const struct log_damage damage = log_store_damage(core->log);
    /* A damaged segment is repaired by trimming it from the log. That is not possible while the
     * node still has to apply the damaged entries. */
    if (damage.last_index > core_applied_index(core)) {
        return false;
    }
    struct error finding = *error;
    char *file = log_store_segment_path(core->log, damage.segment);
    strip_advice(finding.text);
    damage_report(core, DAMAGE_LOG_SEGMENT, DAMAGE_BY_USE, damage.segment, file, finding.text);
    free(file);
    return true;
}

void damage_start(struct core *core, const struct error *state_error)
{
    if (!data_directory_has_state(core->directory)) {
        /* The state directory was moved away, so the state is rebuilt from the log. */
        damage_clear(core, DAMAGE_STATE);
    }
    /* Opening the directory has rewritten both copies (slots) of the manifest. */
    damage_clear(core, DAMAGE_MANIFEST_SLOT);
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        const struct damage *damage = damage_find(core, kind);
        /* log_tail_start has already logged a loss that it found during this start. */
        bool is_logged = kind == DAMAGE_LOG_TAIL && core->damages.found[kind] > 0;
        if (damage != NULL && !is_logged) {
            core->env.warn(core->env.context, "damage", damage->message);
        }
    }
    if (state_error->kind == ERROR_DAMAGED) {
        damage_or_fail(core, DAMAGE_BY_USE, state_error);
    }
}
