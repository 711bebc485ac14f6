/*
 * event_fuzz.c - whatever a file says of a shop's events, and whatever a message of the broker's
 * says then, is refused in one line; or it means the same when it is written again.
 *
 * An input is the file, a NUL, which no such file has, and the message's body. Without a NUL it is
 * the body alone.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "event_json.h"
#include "event_reader.h"
#include "memory_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fail(const char *what, const char *text)
{
    fprintf(stderr, "%s: %s\n", what, text);
    abort();
}

/* It stands in the log, and in a header of the message that is put aside. */
static void look_at(const struct error *error)
{
    if (error->text[0] == '\0' || strpbrk(error->text, "\r\n") != NULL) {
        fail("not a line", error->text);
    }
}

static bool is_same(const char *a, const char *b)
{
    return a == b || (a != NULL && b != NULL && strcmp(a, b) == 0);
}

/* ---- the file ---- */

static const char *const field_names[EVENT_FIELDS] = {
    "order", "lines",     "sku",  "quantity",    "warehouse", "id",
    "time",  "condition", "from", "destination", "source",
};

static void write_word(struct buffer *out, const char *name, const char *value)
{
    if (value != NULL) {
        buffer_printf(out, " %s=%s", name, value);
    }
}

static void write_row(struct buffer *out, const struct event_row *row)
{
    struct buffer value = {0};
    buffer_printf(&value, "%s", row->action->name);
    write_word(&value, "key", row->key);
    write_word(&value, "queue", row->queue);
    write_word(&value, "as", row->as);
    write_word(&value, "net-of", row->net_of_confirmed ? "confirmed" : NULL);
    write_word(&value, "net-of", row->net_of_unsellable ? "unsellable" : NULL);
    for (int i = 0; i < EVENT_FIELDS; i++) {
        write_word(&value, field_names[i], row->fields[i]);
    }
    buffer_append(&value, "", 1);
    /* What has both kinds of quotes stood there without any. */
    const char *text = (const char *)value.data;
    const char *quote = strchr(text, '"') == NULL ? "\"" : strchr(text, '\'') == NULL ? "'" : "";
    /* Behind `export` a name may begin as a comment does. */
    buffer_printf(out, "export %s = %s%s%s\n", row->name, quote, text, quote);
    buffer_free(&value);
}

static void compare_rows(const struct event_row *row, const struct event_row *again)
{
    /* What becomes of an event is told as JSON, with the row's name. */
    bool same = bytes_is_utf8(bytes_of_string(row->name)) && strcmp(row->name, again->name) == 0 &&
                row->action == again->action && is_same(row->key, again->key) &&
                is_same(row->queue, again->queue) && is_same(row->as, again->as);
    for (int i = 0; i < EVENT_FIELDS; i++) {
        same = same && is_same(row->fields[i], again->fields[i]);
    }
    if (!same) {
        fail("written again it is another row", row->name);
    }
}

static void write_rows_again(const struct event_rows *rows)
{
    struct buffer text = {0};
    struct event_rows again;
    struct error error;
    for (size_t i = 0; i < rows->count; i++) {
        write_row(&text, &rows->items[i]);
    }
    if (!event_rows_read(&again, memory_file_put(buffer_bytes(&text)), &error)) {
        fail("our own file", error.text);
    }
    if (again.count != rows->count || rows->count > LIMIT_EVENT_ROWS) {
        fail("written again they are others", (const char *)text.data);
    }
    for (size_t i = 0; i < rows->count; i++) {
        compare_rows(&rows->items[i], &again.items[i]);
    }
    event_rows_free(&again);
    buffer_free(&text);
}

/* ---- the message ---- */

/* What the ledger may count on; how large texts may be, it judges itself. */
static void check_command(const struct event *event)
{
    const hf_command *command = &event->request.command;
    if (*event->subject == '\0' || strlen(command->request_id) > LIMIT_ID_BYTES ||
        command->line_count > LIMIT_LINES) {
        fail("no such command", command->request_id);
    }
    for (size_t i = 0; i < command->line_count; i++) {
        if (*command->lines[i].sku == '\0' || command->lines[i].quantity < 1) {
            fail("no such line", command->request_id);
        }
    }
}

static void compare_commands(const hf_command *command, const hf_command *again)
{
    bool same = command->kind == again->kind && command->line_count == again->line_count &&
                is_same(command->order_id, again->order_id) && is_same(command->sku, again->sku) &&
                command->quantity == again->quantity &&
                strcmp(command->request_id, again->request_id) == 0;
    for (size_t i = 0; same && i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        const hf_line *other = &again->lines[i];
        same = strcmp(line->sku, other->sku) == 0 && line->warehouse == other->warehouse &&
               line->quantity == other->quantity;
    }
    if (!same) {
        fail("written again it asks for something else", command->request_id);
    }
}

/* As another program would write the same JSON. */
static char *write_again(struct bytes body)
{
    struct error error;
    json_t *root = event_json_parse(body, &error);
    char *text = json_dumps(root, JSON_ENSURE_ASCII | JSON_INDENT(2));
    json_decref(root);
    return text;
}

static void take_message(const struct event_rows *rows, struct bytes body)
{
    const struct event_source source = {.key = "order.paid", .type = "", .id = "17"};
    struct error error;
    struct event event;
    struct event again;
    if (!event_read(&event, rows, &source, body, &error)) {
        look_at(&error);
        return;
    }
    char *text = write_again(body);
    if (!event_read(&again, rows, &source, bytes_of_string(text), &error)) {
        fail("written again it is refused", error.text);
    }
    if (event.row != again.row) {
        fail("written again it is another event", text);
    }
    if (event.row->action->kind != 0) {
        check_command(&event);
        compare_commands(&event.request.command, &again.request.command);
    }
    event_free(&event);
    event_free(&again);
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = size > 0 ? memchr(data, '\0', size) : NULL;
    size_t file_len = end != NULL ? (size_t)(end - data) : 0;
    size_t body_begin = end != NULL ? file_len + 1 : 0;
    const char *path = end != NULL ? memory_file_put(bytes_of(data, file_len)) : NULL;
    struct event_rows rows;
    struct error error;
    if (!event_rows_read(&rows, path, &error)) {
        look_at(&error);
        return 0;
    }
    write_rows_again(&rows);
    take_message(&rows, bytes_of(data + body_begin, size - body_begin));
    event_rows_free(&rows);
    return 0;
}
