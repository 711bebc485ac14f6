/*
 * test_items.c - PutItem, what a search finds, and what it costs. Closing the fixture audits the
 * index.
 */
#include <stdio.h>

#include "fixture.h"
#include "ledger/item.h"
#include "records/key.h"

static void expect_ok(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)context;
    (void)position;
    assert_int_equal(result->verdict, LEDGER_OK);
}

/* NULL leaves a field unchanged. */
static void put(struct fixture *fixture, const char *sku, const char *name, const char *barcode)
{
    char id[32];
    snprintf(id, sizeof id, "item-%u", (unsigned)fixture->index);
    const struct ledger_command command = {
        .kind = LEDGER_PUT_ITEM,
        .request_id = bytes_of_string(id),
        .sku = bytes_of_string(sku),
        .has_name = name != NULL,
        .name = bytes_of_string(name != NULL ? name : ""),
        .has_barcode = barcode != NULL,
        .barcode = bytes_of_string(barcode != NULL ? barcode : ""),
    };
    fixture_apply(fixture, &command, expect_ok, NULL);
}

struct found {
    struct buffer skus;
    struct buffer cursor;
    uint32_t page_size; /* 0: unlimited */
    uint32_t on_page;
    uint32_t pages;
};

static bool note(void *context, struct bytes sku, const struct item_record *item,
                 struct bytes cursor)
{
    struct found *found = context;
    (void)item;
    buffer_printf(&found->skus, "%s%.*s", found->skus.len > 0 ? " " : "", (int)sku.len,
                  (const char *)sku.data);
    if (++found->on_page != found->page_size) {
        return true;
    }
    buffer_append_bytes(&found->cursor, cursor);
    return false;
}

/* Follows all pages, and returns how many there were. */
static uint32_t assert_finds(struct fixture *fixture, struct item_filter filter, uint32_t page_size,
                             const char *skus)
{
    struct found found = {.page_size = page_size};
    struct buffer cursor = {0};
    struct error error;
    do {
        struct buffer stopped = {0};
        found.on_page = 0;
        found.pages++;
        buffer_clear(&found.cursor);
        assert_true(ledger_search_items(fixture->ledger, &filter, buffer_bytes(&cursor), note,
                                        &found, &stopped, &error));
        buffer_clear(&cursor);
        buffer_append_bytes(&cursor, buffer_bytes(stopped.len > 0 ? &stopped : &found.cursor));
        buffer_free(&stopped);
    } while (cursor.len > 0);
    buffer_append(&found.skus, "", 1);
    assert_string_equal((const char *)found.skus.data, skus);
    buffer_free(&found.skus);
    buffer_free(&found.cursor);
    buffer_free(&cursor);
    return found.pages;
}

static struct item_filter query(const char *words)
{
    return (struct item_filter){.query = bytes_of_string(words)};
}

static struct item_filter barcode(const char *code)
{
    return (struct item_filter){.barcode = bytes_of_string(code)};
}

static void words_match_by_their_beginnings_in_any_case_and_order(void **state)
{
    static const char *const cases[][2] = {
        {"tea", "A B"},
        {"TEAP", "A"},
        {"pot", ""},
        {"green tea", "B"},
        {"tea, red!", "A"},
        {"tea blue", ""},
        {"400638", "A"},
        {"1 5", "A"},
        {"über", "C"},
        {"ŁÓDŹ", "C"},
        {"чай", "C"},
        {"ωμεγα", "C"},
        {"茶", "D"},
        {"茶 500", "D"},
        {"红茶", ""},
        {"donaudampfschifffahrt", "E"},
        {"donaudampfschiffskapitän", ""},
    };
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    put(&fixture, "A", "Red teapot for tea, 1.5 l", "4006381333931");
    put(&fixture, "B", "Tea\xc2\xa0\xe2\x80\x94 green", NULL);
    put(&fixture, "C", "Überseetee Łódź ЧАЙ ΩΜΕΓΑ", NULL);
    put(&fixture, "D", "绿茶500克", NULL);
    put(&fixture, "E", "Donaudampfschifffahrtsmütze", NULL);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_finds(&fixture, query(cases[i][0]), 0, cases[i][1]);
        assert_finds(&fixture, query(cases[i][0]), 1, cases[i][1]);
    }
    assert_finds(&fixture, query(""), 2, "A B C D E");
    assert_finds(&fixture, (struct item_filter){.sku_prefix = TEXT("B")}, 0, "B");
    assert_finds(&fixture, (struct item_filter){.query = TEXT("tea"), .sku_prefix = TEXT("B")}, 0,
                 "B");
    fixture_close(&fixture);
}

static void a_barcode_matches_exactly_and_may_be_shared(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    put(&fixture, "A", NULL, "40-a");
    put(&fixture, "B", "Mug", "40-a");
    put(&fixture, "C", "40-a", "40-A");
    put(&fixture, "D", NULL, "--");
    assert_finds(&fixture, barcode("40-a"), 1, "A B");
    assert_finds(&fixture, barcode("40"), 0, "");
    assert_finds(&fixture, barcode("--"), 0, "D");
    assert_finds(&fixture, (struct item_filter){.query = TEXT("mug"), .barcode = TEXT("40-a")}, 0,
                 "B");
    fixture_close(&fixture);
}

static void an_update_keeps_what_it_omits_and_the_last_field_removes_the_item(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    put(&fixture, "A", "Red mug", "1");
    put(&fixture, "A", "Blue mug", NULL);
    assert_finds(&fixture, query("red"), 0, "");
    assert_finds(&fixture, query("mug blue"), 0, "A");
    assert_finds(&fixture, barcode("1"), 0, "A");
    fixture_run(&fixture, "count g => 4\n"
                          "& item A name=Pot => BATCH_REFUSED\n"
                          "& adjust NONE +1 => SKU_NOT_FOUND\n"
                          "batch\n");
    assert_finds(&fixture, query("blue"), 0, "A");
    put(&fixture, "A", "", NULL);
    fixture_run(&fixture, "count G => 1\ncount g => 2\n");
    put(&fixture, "A", NULL, "");
    fixture_run(&fixture, "count G => 0\ncount g => 0\n");
    fixture_close(&fixture);
}

static void the_texts_with_the_most_words_fit(void **state)
{
    char texts[3][LIMIT_TEXT_BYTES + 1] = {{0}};
    struct fixture fixture;
    (void)state;
    memset(texts[2], 'S', LIMIT_ID_BYTES);
    for (size_t i = 0; i < LIMIT_TEXT_BYTES / 3; i++) { /* 170 distinct Chinese characters */
        memcpy(&texts[0][3 * i], (char[]){'\xe4', (char)(0xb8 + i / 64), (char)(0x80 + i % 64)}, 3);
        memcpy(&texts[1][3 * i], (char[]){'\xe5', (char)(0xb8 + i / 64), (char)(0x80 + i % 64)}, 3);
    }
    fixture_open(&fixture);
    put(&fixture, texts[2], texts[0], texts[1]);
    fixture_run(&fixture, "count g => 171\n");
    assert_finds(&fixture, query(texts[1]), 1, texts[2]);
    fixture_close(&fixture);
}

static void a_search_walks_its_rarest_word_and_a_page_is_bounded(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    for (unsigned i = 0; i < 2 * ITEM_SEARCH_CANDIDATES + 10; i++) {
        char sku[16];
        char name[32];
        snprintf(sku, sizeof sku, "S%04u", i);
        snprintf(name, sizeof name, "product %s n%04u", i % 2 == 0 ? "even" : "odd", i);
        put(&fixture, sku, name, sku);
    }
    assert_int_equal(assert_finds(&fixture, query("product even n4008"), 0, "S4008"), 1);
    assert_int_equal(assert_finds(&fixture, barcode("S4009"), 0, "S4009"), 1);
    assert_int_equal(assert_finds(&fixture, query("even odd"), 0, ""), 2);
    assert_int_equal(
        assert_finds(&fixture,
                     (struct item_filter){.query = TEXT("product"), .sku_prefix = TEXT("S4009")}, 0,
                     "S4009"),
        3);
    fixture_close(&fixture);
}

static void invalid_searches_are_refused(void **state)
{
    const struct {
        struct item_filter filter;
        struct bytes cursor;
    } cases[] = {
        {query("?!"), {0}},
        {query("tea"), TEXT("i")},
        {query("tea"), TEXT("x\1tea")},
        {query("tea"), TEXT("i\1tea")},
        {query("tea pot"), TEXT("i\1tea")},
        {barcode("1"), TEXT("i\1tea")},
    };
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct buffer stopped = {0};
        struct error error;
        assert_false(ledger_search_items(fixture.ledger, &cases[i].filter, cases[i].cursor, note,
                                         NULL, &stopped, &error));
        assert_int_equal(error.kind, ERROR_ARGUMENT);
    }
    fixture_close(&fixture);
}

static void assert_violation(struct fixture *fixture, const char *text)
{
    struct ledger_audit audit;
    struct error error;
    assert_true(ledger_audit_run(memory_store_interface(fixture->store), &audit, &error));
    assert_true(audit.violation_count > 0);
    assert_string_equal(audit.violations[0], text);
}

static void the_audit_finds_missing_and_stray_index_rows(void **state)
{
    const struct item_term mug = {"mug"};
    const struct item_term pot = {"pot"};
    const struct bytes mark = bytes_of(ledger_row_mark, sizeof ledger_row_mark);
    struct fixture fixture;
    struct ledger_key row;
    struct error error;
    (void)state;
    fixture_open(&fixture);
    put(&fixture, "A", "Mug", NULL);
    struct ledger_store store = memory_store_interface(fixture.store);
    item_index_key(&row, &pot, TEXT("A"));
    assert_true(
        store.ops->put(store.store, LEDGER_KIND_ITEM_INDEX, ledger_key_bytes(&row), mark, &error));
    assert_violation(&fixture, "an item index row matches no item");
    item_index_key(&row, &mug, TEXT("A"));
    assert_true(
        store.ops->remove(store.store, LEDGER_KIND_ITEM_INDEX, ledger_key_bytes(&row), &error));
    assert_violation(&fixture, "an item index row of A is missing");
    assert_true(store.ops->put(store.store, LEDGER_KIND_ITEM, TEXT("A"), mark, &error));
    assert_violation(&fixture, "an item has an invalid key or record");
    fixture_abandon(&fixture);
}

int main(void)
{
    static const struct fixture_case cases[] = {
        {"items_need_version_4", "version 1\n"
                                 "raise 3 => OK\n"
                                 "item A name=Mug => MALFORMED_COMMAND\n"
                                 "raise 4 => OK\n"
                                 "item A name=Mug id=r => OK\n"
                                 "item A name=Mug id=r => OK replayed\n"
                                 "item A name=Mug barcode=1 id=r => IDEMPOTENCY_MISMATCH\n"},
    };
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(words_match_by_their_beginnings_in_any_case_and_order),
        cmocka_unit_test(a_barcode_matches_exactly_and_may_be_shared),
        cmocka_unit_test(an_update_keeps_what_it_omits_and_the_last_field_removes_the_item),
        cmocka_unit_test(the_texts_with_the_most_words_fit),
        cmocka_unit_test(a_search_walks_its_rarest_word_and_a_page_is_bounded),
        cmocka_unit_test(invalid_searches_are_refused),
        cmocka_unit_test(the_audit_finds_missing_and_stray_index_rows),
    };
    return fixture_run_cases("ledger/items", cases, 1, tests, sizeof tests / sizeof tests[0]);
}
