/* external_sort_test.c - a stock list that is sorted on disk equals one that is sorted in memory.
 */
#include "cmocka_test.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "commands/import/stock_list.h"
#include "memory_source.h"

#define SKUS      601
#define ROW_BYTES sizeof(struct stock_row)

static struct line_errors errors;
static char printed[4096]; /* the standard error of the last read_list */

/* Reads SKUS shuffled SKUs in warehouses 10 and 2, followed by `last_rows`. */
static bool read_list(struct stock_list *list, struct import import, const char *last_rows)
{
    static const struct table_form form = {.exact_ids = true};
    static const struct command_syntax syntax = {.name = "import"};
    struct cli cli = {.syntax = &syntax};
    struct locations locations = {.cli = &cli};
    struct buffer text = {0};
    struct error error;
    import.cli = &cli;
    import.locations = &locations;
    import.name = "x";
    import.form = &form;
    buffer_printf(&text, "sku,warehouse,on_hand,safety_stock%s\n", import.by_lot ? ",lot" : "");
    for (int i = 0; i < 2 * SKUS; i++) {
        buffer_printf(&text, "s%d,%d,%d,1%s\n", i * 7 % SKUS, i < SKUS ? 10 : 2, i,
                      import.by_lot ? ",L2" : "");
    }
    buffer_printf(&text, "%s", last_rows);
    struct memory_source source = {buffer_bytes(&text), 4096};
    struct table_file *file =
        table_file_open_any_source(memory_source_read, &source, "x", stock_layouts, &form, &error);
    assert_non_null(file);
    line_errors_free(&errors);
    FILE *original = stderr;
    stderr = fmemopen(printed, sizeof printed, "w");
    bool good = stock_list_read(list, &import, file, &errors);
    if (!good) {
        import_refuse_file(&import, &errors);
    }
    int closed = fclose(stderr);
    stderr = original;
    assert_int_equal(closed, 0);
    assert_int_equal(cli.exit_code, good ? EXIT_CODE_DONE : EXIT_CODE_USAGE);
    table_file_close(file);
    locations_free(&locations);
    buffer_free(&text);
    return good;
}

static void assert_only_error(const char *text)
{
    assert_int_equal(errors.count, 1);
    if (strstr(errors.first[0].text, text) == NULL) {
        fail_msg("%s", errors.first[0].text);
    }
}

static void every_run_size_gives_the_same_list(void **state)
{
    (void)state;
    const char *duplicates = "s0,10,5,\ns7,2,1,\ns0,10,6,\n";
    struct import import = {.sum_duplicates = true};
    struct stock_list expected;
    assert_true(read_list(&expected, import, duplicates));
    for (size_t rows = 5; rows < 1200; rows += rows / 2) {
        struct stock_list list;
        import.run_bytes = rows * ROW_BYTES;
        assert_true(read_list(&list, import, duplicates));
        assert_int_equal(list.spilled_count, 2 * SKUS);
        assert_int_equal(stock_list_count(&list), 2 * SKUS);
        assert_true(list.is_sorted);
        assert_memory_equal(&list.content, &expected.content, sizeof list.content);
        for (size_t i = 0; i < stock_list_count(&list); i++) {
            hf_stock_key key = stock_list_key(&expected, i);
            const struct stock_row *row = stock_list_row(&list, i);
            assert_string_equal(stock_list_key_text(&list, i), stock_list_key_text(&expected, i));
            assert_int_equal(row->line, expected.rows[i].line);
            assert_int_equal(row->on_hand, expected.rows[i].on_hand);
            assert_ptr_equal(stock_list_find(&list, key.sku, key.warehouse), row);
            assert_null(stock_list_find(&list, key.sku, key.warehouse + 1));
        }
        stock_list_free(&list);
    }
    stock_list_free(&expected);
}

#define SPLIT_LEVELS 60

/* Returns a number from -20 to 20. */
static int draw_quantity(unsigned *seed)
{
    return rand_r(seed) % 41 - 20;
}

/* Appends rows in random order that add up to `totals`. */
static void split_totals(const int totals[SPLIT_LEVELS], unsigned *seed, struct buffer *rows)
{
    int sums[SPLIT_LEVELS] = {0};
    for (int i = 0; i < 3 * SPLIT_LEVELS; i++) {
        int level = rand_r(seed) % SPLIT_LEVELS;
        int part = draw_quantity(seed);
        sums[level] += part;
        buffer_printf(rows, "s%d,3,%d,\n", level, part);
    }
    for (int level = 0; level < SPLIT_LEVELS; level++) {
        buffer_printf(rows, "s%d,3,%d,\n", level, totals[level] - sums[level]);
    }
    buffer_append(rows, "", 1);
}

static void splitting_a_quantity_into_rows_gives_the_same_stock(void **state)
{
    (void)state;
    static const size_t run_rows[] = {0, 25, 150};
    unsigned seed = 1;
    for (int round = 0; round < 60; round++) {
        const struct import import = {.sum_duplicates = true,
                                      .negative_as_zero = true,
                                      .as_of_ms = round % 2, /* every other file is a feed */
                                      .run_bytes = run_rows[round % 3] * ROW_BYTES};
        struct stock_list list;
        struct buffer rows = {0};
        int totals[SPLIT_LEVELS];
        for (int level = 0; level < SPLIT_LEVELS; level++) {
            totals[level] = draw_quantity(&seed);
        }
        split_totals(totals, &seed, &rows);
        assert_true(read_list(&list, import, (const char *)rows.data));
        assert_int_equal(list.spilled != NULL, import.run_bytes > 0);
        for (int level = 0; level < SPLIT_LEVELS; level++) {
            char sku[16];
            snprintf(sku, sizeof sku, "s%d", level);
            assert_int_equal(stock_list_find(&list, sku, 3)->on_hand,
                             totals[level] > 0 ? totals[level] : 0);
        }
        stock_list_free(&list);
        buffer_free(&rows);
    }
}

static void duplicates_in_different_runs_are_refused(void **state)
{
    (void)state;
    struct stock_list list;
    struct import import = {.run_bytes = 100 * ROW_BYTES};
    assert_false(read_list(&list, import, "s0,10,5,\n"));
    assert_only_error("x: line 1204: sku \"s0\" is a duplicate of line 2;");
    import.sum_duplicates = true;
    assert_false(read_list(&list, import, "s0,10,5,2\n"));
    assert_only_error("x: line 1204: sku \"s0\" cannot be added to line 2,");
}

static void lots_in_different_runs_are_merged(void **state)
{
    (void)state;
    struct stock_list list;
    const struct import import = {.run_bytes = 100 * ROW_BYTES, .by_lot = true};
    assert_false(read_list(&list, import, "s7,10,5,,L2\n"));
    assert_only_error("line 1204: sku \"s7\" repeats the lot of line 3;");
    assert_true(read_list(&list, import, "s7,10,30,,L3\ns7,10,500,,L1\n"));
    struct buffer named = {0};
    hf_request request = HF_REQUEST(HF_SET_STOCK);
    stock_list_set_quantity(&list, stock_list_find(&list, "s7", 10), &named, &request);
    assert_int_equal(request.command.quantity, 531);
    assert_int_equal(request.lots_count, 3);
    assert_string_equal(request.lots[1].lot, "L2");
    assert_int_equal(request.lots[1].quantity, 1);
    buffer_free(&named);
    stock_list_free(&list);
}

static void spilled_and_skipped_skus_are_not_missing(void **state)
{
    (void)state;
    struct stock_list list;
    struct import import = {.run_bytes = 100 * ROW_BYTES, .zero_missing = true, .skip_empty = true};
    assert_true(read_list(&list, import, "blank,2,,\n"));
    assert_int_equal(list.skus.count, 1);
    assert_true(stock_list_covers_sku(&list, "blank"));
    assert_true(stock_list_covers_sku(&list, "s0"));
    assert_true(stock_list_covers_sku(&list, "s99"));
    assert_false(stock_list_covers_sku(&list, "s"));
    assert_false(stock_list_covers_sku(&list, "t"));
    stock_list_free(&list);
    import.complete = true;
    assert_true(read_list(&list, import, ""));
    assert_false(stock_list_covers_sku(&list, "s0"));
    stock_list_free(&list);
}

static void rows_can_be_changed_and_added(void **state)
{
    (void)state;
    struct stock_list list;
    assert_true(read_list(&list, (struct import){.run_bytes = 100 * ROW_BYTES}, ""));
    for (int i = 0; i < 200000; i++) { /* enough accesses for the pages to be released */
        stock_list_row(&list, 7)->shortfall++;
    }
    assert_int_equal(stock_list_row(&list, 7)->shortfall, 200000);
    size_t added = stock_list_count(&list);
    stock_list_add(&list, BYTES_LITERAL("a"), 2, &(struct stock_row){.on_hand = 0});
    assert_string_equal(stock_list_key_text(&list, added), "2/a");
    assert_ptr_equal(stock_list_find(&list, "a", 2), stock_list_row(&list, added));
    stock_list_free(&list);
}

static void the_number_of_runs_is_limited(void **state)
{
    (void)state;
    struct stock_list list;
    assert_false(read_list(&list, (struct import){.run_bytes = 1}, ""));
    assert_only_error("line 258: the file has too many stock levels");
}

static void a_write_error_refuses_the_file(void **state)
{
    (void)state;
    struct rlimit original;
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &original), 0);
    assert_true(signal(SIGXFSZ, SIG_IGN) != SIG_ERR);
    /* These sizes fail a run, the flush of a run, and the merged file. */
    for (rlim_t bytes = 20000; bytes <= 116000; bytes += 16000) {
        struct stock_list list;
        assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){bytes, original.rlim_max}), 0);
        bool good = read_list(&list, (struct import){.run_bytes = 500 * ROW_BYTES}, "");
        assert_int_equal(setrlimit(RLIMIT_FSIZE, &original), 0);
        assert_false(good);
        assert_only_error("cannot write a temporary file");
        const char *last_words = strstr(printed, "free space");
        assert_non_null(last_words);
        assert_string_equal(last_words, "free space; nothing was changed\n");
    }
}

static void without_a_temporary_directory_rows_stay_in_memory(void **state)
{
    (void)state;
    struct stock_list list;
    assert_int_equal(setenv("TMPDIR", "/nonexistent", 1), 0);
    assert_true(read_list(&list, (struct import){.run_bytes = 100 * ROW_BYTES}, ""));
    assert_null(list.spilled);
    assert_true(list.is_sorted);
    assert_int_equal(stock_list_count(&list), 2 * SKUS);
    stock_list_free(&list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_run_size_gives_the_same_list),
        cmocka_unit_test(splitting_a_quantity_into_rows_gives_the_same_stock),
        cmocka_unit_test(duplicates_in_different_runs_are_refused),
        cmocka_unit_test(lots_in_different_runs_are_merged),
        cmocka_unit_test(spilled_and_skipped_skus_are_not_missing),
        cmocka_unit_test(rows_can_be_changed_and_added),
        cmocka_unit_test(the_number_of_runs_is_limited),
        cmocka_unit_test(a_write_error_refuses_the_file),
        cmocka_unit_test(without_a_temporary_directory_rows_stay_in_memory), /* last: sets TMPDIR */
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
