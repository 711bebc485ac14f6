/* command_count.c - see command_count.h. */
#include "command_count.h"

#include "ledger/command.h"
#include "raft/entry.h"

/* The limits of a step, which keep it to milliseconds. Each small entry may cost a read. */
#define STEP_BYTES   ((size_t)4 << 20)
#define STEP_ENTRIES 2048
#define READ_RECORDS 256

struct command_count command_count_of(uint64_t first_index, uint64_t last_index)
{
    return (struct command_count){
        .first_index = first_index, .last_index = last_index, .next_index = first_index};
}

bool command_count_is_complete(const struct command_count *count)
{
    return count->next_index > count->last_index;
}

/* Returns false if the entry cannot be decoded. */
static bool count_entry(struct command_count *count, const struct log_record *record,
                        struct ledger_command_lines *lines)
{
    struct ledger_entry_reader reader;
    struct ledger_command command;
    struct error error;
    if (record->type != ENTRY_COMMAND) {
        return true;
    }
    if (!ledger_entry_open(&reader, record->data, &error)) {
        return false;
    }
    while (ledger_entry_next(&reader, &command, lines, &error)) {
        count->commands += command.kind < LEDGER_FIRST_INTERNAL_KIND;
    }
    return error.text[0] == '\0';
}

bool command_count_step(struct command_count *count, struct log_store *log, struct error *error)
{
    struct log_record records[READ_RECORDS];
    struct buffer memory = {0};
    struct ledger_command_lines lines = {0};
    const uint64_t begin = count->next_index;
    size_t bytes = 0;
    bool disk_works = true;
    while (!count->has_failed && !command_count_is_complete(count) && bytes < STEP_BYTES &&
           count->next_index - begin < STEP_ENTRIES) {
        uint64_t left = count->last_index - count->next_index + 1;
        size_t read =
            log_store_read(log, count->next_index, left < READ_RECORDS ? left : READ_RECORDS,
                           STEP_BYTES - bytes, records, &memory, error);
        /* The scrubber reports a damaged segment. */
        disk_works = read != 0 || error->kind == ERROR_DAMAGED ||
                     log_store_is_trimmed(log, count->next_index) ||
                     count->next_index > log_store_last_index(log);
        size_t counted = 0;
        while (counted < read && count_entry(count, &records[counted], &lines)) {
            bytes += records[counted++].data.len;
        }
        count->next_index += counted;
        count->has_failed = read == 0 || counted < read;
    }
    ledger_command_lines_free(&lines);
    buffer_free(&memory);
    return disk_works;
}
