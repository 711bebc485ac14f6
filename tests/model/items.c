/*
 * items.c - names and barcodes of SKUs: a log of all changes, of which the last one of a SKU
 * counts. A search looks at every item, and knows only ASCII.
 */
#include <ctype.h>

#include "state.h"

bool items_form_is_good(const struct ledger_command *command)
{
    const struct bytes texts[] = {command->sku, command->name, command->barcode};
    bool good = command->sku.len > 0;
    for (size_t i = 0; i < 3; i++) {
        good = good && texts[i].len <= 255 && bytes_is_text(texts[i]);
    }
    return good;
}

bool items_same(const struct ledger_command *a, const struct ledger_command *b)
{
    return bytes_equal(a->sku, b->sku) && a->has_name == b->has_name &&
           bytes_equal(a->name, b->name) && a->has_barcode == b->has_barcode &&
           bytes_equal(a->barcode, b->barcode);
}

static const struct item *latest(const struct model *model, struct bytes sku)
{
    for (uint32_t i = model->items.count; i > 0; i--) {
        if (bytes_equal(model->items.items[i - 1].sku, sku)) {
            return &model->items.items[i - 1];
        }
    }
    return NULL;
}

static size_t text_bytes(const struct item_record *record)
{
    return record->name.len + record->barcode.len;
}

void items_put(struct model *model, const struct ledger_command *command,
               struct ledger_result *result)
{
    const struct item *before = latest(model, command->sku);
    const struct item_record old = before != NULL ? before->record : (struct item_record){0};
    const struct item_record now = {
        .name = command->has_name ? state_text(model, command->name) : old.name,
        .barcode = command->has_barcode ? state_text(model, command->barcode) : old.barcode,
        .updated_ms = model->time_ms,
    };
    result->verdict = LEDGER_OK;
    if (!bytes_equal(old.name, now.name) || !bytes_equal(old.barcode, now.barcode)) {
        *array_add(&model->items) = (struct item){state_text(model, command->sku), now};
        model->worked_lines += (uint32_t)((text_bytes(&old) + text_bytes(&now)) / 8);
    }
}

/* ---- comparing ---- */

static bool has_word_beginning(struct bytes text, const char *wanted, size_t len)
{
    for (size_t at = 0; at + len <= text.len; at++) {
        size_t same = 0;
        while (same < len && tolower(text.data[at + same]) == wanted[same]) {
            same++;
        }
        if (same == len && (at == 0 || !isalnum(text.data[at - 1]))) {
            return true;
        }
    }
    return false;
}

/* `query` is lowercase words with one space between them. */
static bool matches(const struct item *item, const char *query, const char *barcode)
{
    bool good = text_bytes(&item->record) > 0 &&
                (*barcode == '\0' || bytes_equal(item->record.barcode, bytes_of_string(barcode)));
    while (good && *query != '\0') {
        size_t len = strcspn(query, " ");
        good = has_word_beginning(item->record.name, query, len) ||
               has_word_beginning(item->record.barcode, query, len);
        query += len + (query[len] == ' ');
    }
    return good;
}

struct found {
    const struct model *model;
    const char *query;
    const char *barcode;
    uint64_t places; /* the sum of the places that the items have in the model's log, from 1 */
    bool differs;
};

static bool visit(void *context, struct bytes sku, const struct item_record *record,
                  struct bytes cursor)
{
    struct found *found = context;
    const struct item *item = latest(found->model, sku);
    (void)cursor;
    found->differs = item == NULL || !matches(item, found->query, found->barcode) ||
                     !bytes_equal(item->record.name, record->name) ||
                     !bytes_equal(item->record.barcode, record->barcode) ||
                     item->record.updated_ms != record->updated_ms;
    found->places += item != NULL ? 1 + (uint64_t)(item - found->model->items.items) : 0;
    return !found->differs;
}

bool compare_items(const struct model *model, struct ledger *ledger, struct error *error)
{
    static const char *const searches[][2] = {
        {"", ""},    {"tea", ""},  {"t gre", ""},  {"pot", ""},
        {"400", ""}, {"", "4001"}, {"red", "400"}, {"extraordinarilylong", ""}};
    for (size_t i = 0; i < sizeof searches / sizeof searches[0]; i++) {
        struct found found = {model, searches[i][0], searches[i][1], 0, false};
        const struct item_filter filter = {.query = bytes_of_string(found.query),
                                           .barcode = bytes_of_string(found.barcode)};
        struct buffer stopped = {0};
        bool searched =
            ledger_search_items(ledger, &filter, bytes_of(NULL, 0), visit, &found, &stopped, error);
        buffer_free(&stopped);
        if (!searched) {
            return false;
        }
        uint64_t expected = 0;
        for (uint32_t at = 0; at < model->items.count; at++) {
            const struct item *item = &model->items.items[at];
            if (item == latest(model, item->sku) && matches(item, found.query, found.barcode)) {
                expected += 1 + at;
            }
        }
        if (found.differs || found.places != expected) {
            return error_set(error,
                             "the search for \"%s\" with the barcode \"%s\" finds other items",
                             found.query, found.barcode);
        }
    }
    return true;
}
