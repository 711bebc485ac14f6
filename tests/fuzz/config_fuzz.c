/*
 * config_fuzz.c - whatever stands in a configuration file is refused in one line, or says the same
 * with other line ends, as UTF-16, and on the command line.
 */
#include <stdio.h>
#include <stdlib.h>

#include "config/option_table.h"
#include "config/options.h"
#include "daemon/config_file.h"
#include "daemon/option_value.h"
#include "memory_file.h"
#include "storage/data_directory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* No node has run anywhere. */
const struct file_system file_system_posix;

bool data_directory_owner(const struct file_system *files, const char *path,
                          struct data_owner *owner, struct error *error)
{
    (void)files;
    (void)path;
    (void)owner;
    return error_set(error, "there is none");
}

static void fail(const char *what, const struct buffer *first, const struct buffer *second)
{
    fprintf(stderr, "%s:\n%.*s\n%.*s\n", what, (int)first->len, (const char *)first->data,
            (int)second->len, (const char *)second->data);
    abort();
}

static const char *shown(const char *text)
{
    return text != NULL ? text : "-";
}

/* All that a node goes by, or why it does not start. */
static struct buffer summary(enum options_outcome outcome, const struct node_options *options,
                             const struct error *error)
{
    struct buffer out = {0};
    if (outcome == OPTIONS_REFUSED) {
        buffer_printf(&out, "%s", error->text);
        return out;
    }
    buffer_printf(&out, "%d %llu %s %s %s %s %s %s ", outcome, (unsigned long long)options->id,
                  shown(options->data), shown(options->client_address),
                  shown(options->peer_address), shown(options->advertise_client),
                  shown(options->advertise_peer), shown(options->host_names));
    buffer_printf(&out, "%llx %s %llx %s %s %u %u %llu %d ",
                  (unsigned long long)options->cluster_id, shown(options->force_new_cluster),
                  (unsigned long long)options->confirmed_cluster_id, shown(options->restore),
                  shown(options->check_backup), options->election_timeout_ms, options->heartbeat_ms,
                  (unsigned long long)options->disk_reserve_bytes, (int)options->log_level);
    buffer_printf(
        &out, "%llu %llu %llu %llu %llu", (unsigned long long)options->snapshot_log_entries,
        (unsigned long long)options->snapshot_log_bytes,
        (unsigned long long)options->held_log_bytes, (unsigned long long)options->log_segment_bytes,
        (unsigned long long)options->snapshot_rate_bytes);
    for (size_t i = 0; i < options->member_count; i++) {
        buffer_printf(&out, " %llu=%s", (unsigned long long)options->members[i].id,
                      options->members[i].address);
    }
    return out;
}

/* ---- the file ---- */

static enum options_outcome read_flags(size_t count, char **flags, struct buffer *told)
{
    struct node_options options;
    struct error error;
    enum options_outcome outcome = options_read(&options, (int)count, flags, &error);
    *told = summary(outcome, &options, &error);
    options_free(&options);
    return outcome;
}

static enum options_outcome read_file(struct bytes text, struct buffer *told)
{
    char program[] = "holdfastd";
    char flag[64];
    char *argv[] = {program, flag, NULL};
    snprintf(flag, sizeof flag, "--config=%s", memory_file_put(text));
    return read_flags(2, argv, told);
}

/* ---- the same in another way ---- */

/* Each byte of the text, and after it, or in place of a line feed, `more`. */
static void say_otherwise(struct bytes text, const struct buffer *told, struct bytes begin,
                          struct bytes after_each, struct bytes line_end)
{
    struct buffer other = {0};
    struct buffer told_again;
    buffer_append_bytes(&other, begin);
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] == '\n' && line_end.len > 0) {
            buffer_append_bytes(&other, line_end);
        } else {
            buffer_append(&other, &text.data[i], 1);
            buffer_append_bytes(&other, after_each);
        }
    }
    if (other.len <= CONFIG_FILE_BYTES) {
        read_file(buffer_bytes(&other), &told_again);
        if (!bytes_equal(buffer_bytes(told), buffer_bytes(&told_again))) {
            fail("with other ends or letters it says something else", told, &told_again);
        }
        buffer_free(&told_again);
    }
    buffer_free(&other);
}

/* False: a flag would say it in another way. */
static bool add_flag(const char *name, const char *text, char **flags, size_t *count)
{
    struct error error;
    int option = option_find(&node_option_list, name, strlen(name));
    char *value = option_value(text, option_table[option].kind, true, &error);
    if (value == NULL) {
        return false; /* a second line of one name, which counts for nothing */
    }
    struct buffer flag = {0};
    buffer_printf(&flag, "--%s=%s", option_table[option].name, value);
    bool is_new = *value != '"' && *value != '\'';
    for (size_t i = 1; i < *count; i++) {
        is_new =
            is_new && strncmp(flags[i], (const char *)flag.data, strcspn(flags[i], "=") + 1) != 0;
    }
    free(value);
    flags[(*count)++] = (char *)flag.data;
    return is_new;
}

/* Of a file that was taken. */
static void say_by_flags(struct bytes text, const struct buffer *told)
{
    char program[] = "holdfastd";
    char *flags[OPTION_COUNT + 2] = {program};
    size_t count = 1;
    bool is_same = true;
    struct config_file file;
    struct error error;
    const char *name;
    char *value;
    if (!config_file_open(&file, memory_file_put(text), "holdfastd", &error)) {
        abort();
    }
    while (is_same && count <= OPTION_COUNT &&
           config_file_next(&file, &name, &value, &error) == CONFIG_LINE) {
        is_same = add_flag(name, value, flags, &count);
    }
    config_file_close(&file);
    if (is_same) {
        struct buffer told_again;
        read_flags(count, flags, &told_again);
        if (!bytes_equal(buffer_bytes(told), buffer_bytes(&told_again))) {
            fail("by flags it says something else", told, &told_again);
        }
        buffer_free(&told_again);
    }
    for (size_t i = 1; i < count; i++) {
        free(flags[i]);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes text = bytes_of(data, size);
    struct buffer told;
    enum options_outcome outcome = read_file(text, &told);
    const struct bytes none = {0};
    bool is_ascii = size > 1;
    for (size_t i = 0; i < size; i++) {
        is_ascii = is_ascii && data[i] < 0x80 && data[i] != '\0';
    }
    if (is_ascii) {
        say_otherwise(text, &told, BYTES_LITERAL("\xff\xfe"), BYTES_LITERAL("\0"), none);
        say_otherwise(text, &told, BYTES_LITERAL("\xef\xbb\xbf"), none, none);
    }
    if (is_ascii && memchr(data, '\r', size) == NULL) {
        say_otherwise(text, &told, none, none, BYTES_LITERAL("\r\n"));
        say_otherwise(text, &told, none, none, BYTES_LITERAL("\r"));
    }
    if (outcome == OPTIONS_RUN) {
        say_by_flags(text, &told);
    }
    buffer_free(&told);
    return 0;
}
