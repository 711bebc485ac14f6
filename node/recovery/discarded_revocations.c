/* discarded_revocations.c - see discarded_revocations.h. */
#include "discarded_revocations.h"

#include <inttypes.h>
#include <stdio.h>

#include "archive/log.h"
#include "config/option_table.h"
#include "daemon/log.h"
#include "new_cluster.h"
#include "raft/entry.h"
#include "requests/revocation.h"
#include "restore_progress.h"

struct search {
    struct archive_store *store;
    struct ledger *ledger;
    struct restore_progress progress;
    uint64_t found;
    bool has_failed; /* for another reason than the log: the state failed, or a signal arrived */
};

/* ---- one command ---- */

static bool has_token(const struct user_record *user, struct bytes digits)
{
    for (uint32_t i = 0; i < user->token_count; i++) {
        if (bytes_begin_with(user->tokens[i].hash, digits)) {
            return true;
        }
    }
    return false;
}

static bool has_grant(const struct ledger_grant *grants, uint32_t count,
                      const struct ledger_grant *wanted)
{
    for (const struct ledger_grant *grant = grants; grant < grants + count; grant++) {
        if (grant->role == LEDGER_ROLE_ADMIN ||
            (grant->role == wanted->role && grant->warehouse == wanted->warehouse &&
             bytes_equal(grant->sku_prefix, wanted->sku_prefix) &&
             bytes_equal(grant->channel, wanted->channel))) {
            return true;
        }
    }
    return false;
}

static bool loses_grant(const struct ledger_grants *before, const struct ledger_grants *after)
{
    struct ledger_grant had[LIMIT_GRANTS];
    struct ledger_grant kept[LIMIT_GRANTS];
    bool loses = !ledger_grants_read(before, had) || !ledger_grants_read(after, kept);
    for (uint32_t i = 0; !loses && i < before->count; i++) {
        loses = !has_grant(kept, after->count, &had[i]);
    }
    return loses;
}

/* Describes the access that `command` takes from the restored `user`. Returns false if it takes
 * none. */
static bool describe_loss(const struct ledger_command *command, const struct user_record *user,
                          char *text, size_t size)
{
    if (command->kind == LEDGER_REMOVE_TOKEN) {
        snprintf(text, size, "token %.*s of user", TOKEN_ID_DIGITS,
                 (const char *)command->token_hash.data);
        return has_token(user, command->token_hash);
    }
    snprintf(text, size, "%s", command->kind == LEDGER_REMOVE_USER ? "user" : "a role of user");
    return command->kind == LEDGER_REMOVE_USER || loses_grant(&user->grants, &command->grants);
}

static bool check_command(struct search *search, const struct archive_entry *entry,
                          const struct ledger_command *command, struct error *error)
{
    struct user_record user;
    bool exists;
    char loss[32];
    char time[TIME_TEXT_BYTES];
    if (!ledger_get_user(search->ledger, command->user, &user, &exists, error)) {
        search->has_failed = true;
        return false;
    }
    if (exists && describe_loss(command, &user, loss, sizeof loss)) {
        printf("revoked         %s %.*s, at %s (log index %" PRIu64 ")\n", loss,
               (int)command->user.len, (const char *)command->user.data,
               new_cluster_time_text(entry->time_ms, time), entry->index);
        search->found++;
    }
    return true;
}

/* ---- the log ---- */

static bool check_commands(struct search *search, const struct archive_entry *entry,
                           struct ledger_entry_reader reader, bool is_batch, struct error *error)
{
    struct ledger_command_lines lines = {0};
    struct ledger_command command;
    bool ok = true;
    *error = (struct error){0};
    while (ok && ledger_entry_next(&reader, &command, &lines, error)) {
        if (command.kind == LEDGER_BATCH && !is_batch) {
            ok = check_commands(search, entry, ledger_batch_open(&command.commands), true, error);
        } else if (command_may_be_revocation(command.kind)) {
            ok = check_command(search, entry, &command, error);
        }
    }
    ledger_command_lines_free(&lines);
    return ok && error->text[0] == '\0';
}

static bool check_entry(void *context, const struct archive_entry *entry, struct error *error)
{
    struct search *search = context;
    struct ledger_entry_reader reader;
    search->has_failed = !restore_progress_add(&search->progress, 1, error);
    return !search->has_failed &&
           (entry->type != ENTRY_COMMAND || (ledger_entry_open(&reader, entry->data, error) &&
                                             check_commands(search, entry, reader, false, error)));
}

static void warn_unread(const struct archive_timeline *timeline, const char *cause)
{
    struct error warning;
    error_set(&warning,
              "cannot search all the discarded log of timeline %016" PRIx64 " for revoked access: "
              "%s. Check the restored users and tokens",
              timeline->id, cause);
    log_warning("restore", LOG_TEXT("message", warning.text));
}

/* Searches the entries of `timeline` that follow `index`. */
static bool search_timeline(struct search *search, const struct archive_timeline *timeline,
                            uint64_t index, struct error *error)
{
    for (size_t i = 0; i < timeline->range_count; i++) {
        const struct archive_range *range = &timeline->ranges[i];
        uint64_t after = range->first_index > index ? range->first_index : index;
        if (range->last_index > after) {
            search->progress = restore_progress_begin("searching the discarded log",
                                                      range->last_index - after, "entries");
            if (!archive_log_read_range(search->store, timeline, after + 1, range->last_index,
                                        check_entry, search, error)) {
                if (search->has_failed || !restore_may_continue(error)) {
                    return false;
                }
                warn_unread(timeline, error->text);
            }
        }
        if (range->gap_last_index > index) {
            warn_unread(timeline, "it has a gap");
        }
    }
    return true;
}

bool discarded_revocations_check(const struct restore_source *source,
                                 const struct node_options *options, struct ledger *ledger,
                                 uint64_t index, struct error *error)
{
    struct search search = {.store = source->store, .ledger = ledger};
    if (source->store == NULL || options->is_rehearsal || options->is_read_only) {
        return true;
    }
    const struct archive_timeline *restored = source->point.timeline;
    const struct archive_timeline *end = source->catalog.timelines + source->catalog.timeline_count;
    if (!search_timeline(&search, restored, index, error)) {
        return false;
    }
    for (const struct archive_timeline *later = restored + 1; later < end; later++) {
        if (!later->is_abandoned && !search_timeline(&search, later, 0, error)) {
            return false;
        }
    }
    fflush(stdout); /* keep the list ahead of the error on stderr */
    return search.found == 0 || options->raw_options.value[OPTION_DROP_TOKENS] != NULL ||
           error_set(error,
                     "nothing was restored: the discarded log revokes access that would be valid "
                     "again (see the lines \"revoked\"). Add --drop-tokens on to revoke all "
                     "tokens, or off to keep them. Then revoke what remains of that access before "
                     "you admit clients");
}
