/*
 * lists_test.c - stock lists and open holds as an import reads them: what is one row, one order,
 * one mistake; and that the same content has the same hash, however it is written.
 */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "commands/import/hold_list.h"
#include "commands/import/stock_list.h"
#include "memory_source.h"

#define NOW_MS INT64_C(1795160100000) /* 2026-11-20T07:35:00Z */
#define MINUTE INT64_C(60000)

static const struct table_form usual = {.guarded_ids = true};
static const struct command_syntax syntax = {.name = "import"};
static struct cli cli = {.syntax = &syntax};
static struct locations locations = {.cli = &cli};
static const struct import import = {.cli = &cli,
                                     .locations = &locations,
                                     .name = "x",
                                     .form = &usual,
                                     .now_ms = NOW_MS,
                                     .ttl_ms = 30 * MINUTE};

static struct table_file *open_text(struct memory_source *source, const char *text,
                                    const struct table_layout *const *layouts)
{
    struct error error;
    *source = (struct memory_source){bytes_of_string(text), 9};
    struct table_file *file =
        table_file_open_any_source(memory_source_read, source, "x", layouts, &usual, &error);
    if (file == NULL) {
        fail_msg("%s", error.text);
    }
    return file;
}

/* ---- stock lists ---- */

static struct hash128 assert_stocks(const char *text, const char *expected)
{
    struct memory_source source;
    struct stock_list list;
    struct line_errors line_errors = {0};
    struct buffer rows = {0};
    struct table_file *file = open_text(&source, text, stock_layouts);
    if (!stock_list_read(&list, &import, file, &line_errors)) {
        fail_msg("%s", line_errors.first[0].text);
    }
    for (size_t i = 0; i < stock_list_count(&list); i++) {
        hf_stock_key key = stock_list_key(&list, i);
        buffer_printf(&rows, "%s@%u=%d ", key.sku, key.warehouse, (int)list.rows[i].on_hand);
    }
    buffer_append(&rows, "", 1);
    assert_string_equal((const char *)rows.data, expected);
    struct hash128 content = list.content;
    buffer_free(&rows);
    stock_list_free(&list);
    table_file_close(file);
    return content;
}

static void stock_lists_in_many_forms(void **state)
{
    (void)state;
    static const char *const same[] = {
        "SKU;Qty;Warehouse\r\nMUG;6;1\r\nCUP;2;3\r\n",
        "Stock of December\n\nwarehouse,item,In stock,price\n1,MUG,6.0,\"1,99\"\n3,CUP,2,\n",
        "{\"sku\":\"MUG\",\"on_hand\":6}\n\n{\"warehouse\":3,\"on_hand\":2,\"sku\":\"CUP\"}",
        "{\"Stock Code\":\"MUG\",\"quantity\":\"6\",\"warehouse\":null,\"tags\":[1]}\r\n"
        "{\"sku\":\"CUP\",\"stock\":2.0,\"warehouse\":\"3\"}\r\n",
        "sku,on_hand,quantity,warehouse,safety_stock,low_stock_threshold\nMUG,6,9,1,0,\nCUP,2,9,3,,"
        "0\n",
    };
    struct hash128 first =
        assert_stocks("sku,on_hand,warehouse\nMUG,6,0\nCUP,2,3\n", "MUG@1=6 CUP@3=2 ");
    for (size_t i = 0; i < sizeof same / sizeof *same; i++) {
        assert_true(hash128_equal(first, assert_stocks(same[i], "MUG@1=6 CUP@3=2 ")));
    }
    assert_true(hash128_equal(
        first, assert_stocks("sku,on_hand,warehouse\nCUP,2,3\nMUG,6,0\n", "CUP@3=2 MUG@1=6 ")));
    assert_false(hash128_equal(
        first, assert_stocks("sku,on_hand,warehouse\nMUG,2,0\nCUP,6,3\n", "MUG@1=2 CUP@3=6 ")));
    assert_false(hash128_equal(
        first, assert_stocks("sku,on_hand,warehouse,safety_stock\nMUG,6,0,1\nCUP,2,3,\n",
                             "MUG@1=6 CUP@3=2 ")));
    /* Exports guard such SKUs. */
    assert_stocks("sku,on_hand\n'=1+1,1\n\"' a \",2\n''-5,3\n'536366.0,4\n'tis,5\n",
                  "=1+1@1=1  a @1=2 '-5@1=3 536366.0@1=4 'tis@1=5 ");
}

static void assert_complaints(const char *text, const struct table_layout *const *layouts,
                              size_t count, const char *words)
{
    struct memory_source source;
    struct stock_list stocks;
    struct hold_list holds;
    struct line_errors line_errors = {0};
    struct table_file *file = open_text(&source, text, layouts);
    assert_false(layouts == stock_layouts ? stock_list_read(&stocks, &import, file, &line_errors)
                                          : hold_list_read(&holds, &import, file, &line_errors));
    if (line_errors.count != count || strstr(line_errors.first[count - 1].text, words) == NULL) {
        fail_msg("%zu, not %zu; \"%s\" does not say \"%s\"", line_errors.count, count,
                 line_errors.first[0].text, words);
    }
    line_errors_free(&line_errors);
    table_file_close(file);
}

#define BAD_STOCKS(rows, count, words)                                                             \
    assert_complaints("sku,on_hand,warehouse,safety_stock\n" rows, stock_layouts, count, words)

static void stocks_that_are_none(void **state)
{
    (void)state;
    BAD_STOCKS("A,-1,,\n", 1, "x: line 2: on_hand \"-1\" is negative; correct it, or use");
    BAD_STOCKS("A,1,,\nB,six,,\nC,1,-1,\n", 2, "x: line 4: warehouse \"-1\" is not between 0 and");
    BAD_STOCKS("A,1,,\nB,1,,\nTotal,2,,\n", 1, "x: line 4: sku \"Total\" looks like a total row");
    BAD_STOCKS("A,1,,\nB,1,,\nA,2,1,\n", 1, "x: line 4: sku \"A\" is a duplicate of line 2");
    BAD_STOCKS("A,1,,\nB,1,,-3\n", 1, "x: line 3: safety_stock \"-3\" is not between");
    BAD_STOCKS("A,1\n\"B,2\n", 1, "unterminated quote");
    assert_complaints("{\"sku\":\"A\",\"stock\":1}\n{\"sku\":\"B\"}\n{\"sku\":\"B\"\n[1]\n",
                      stock_layouts, 3, "x: line 4: expected one JSON object per line");
    assert_complaints("{\"sku\":\"A\",\"stock\":1}\n{\"sku\":{\"id\":1},\"stock\":1}\n",
                      stock_layouts, 1, "line 2: sku \"{\"id\":1}\" is an object or array");
    assert_complaints("{\"sku\":\" A\",\"stock\":1}\n", stock_layouts, 1,
                      "sku \"A\" has leading or trailing spaces");
    assert_complaints("{\"sku\":\"B\",\"qty\":1}\n{\"sku\":\"A\",\"stock\":1,\"qty\":1}\n",
                      stock_layouts, 1, "line 2: two fields map to the column on_hand");
}

static void each_error_has_its_own_remedies(void **state)
{
    (void)state;
    struct remedies offered = {0};
    const struct table_form form = {.offered = &offered};
    struct import offering = import;
    struct bytes text = BYTES_LITERAL("sku,qty\nA,-1\nB,x\n\"Total:\",1\nC,1.000\n");
    struct line_errors errors = {0};
    struct buffer found = {0};
    struct stock_list list;
    struct error error;
    offering.form = &form;
    struct table_file *file =
        table_file_open_any_source(bytes_source, &text, "x", stock_layouts, &form, &error);
    assert_false(stock_list_read(&list, &offering, file, &errors));
    for (size_t i = 0; i < errors.count; i++) {
        const struct remedies *remedies = &errors.first[i].remedies;
        buffer_printf(&found, "%d:", (int)errors.first[i].line);
        for (size_t k = 0; k < remedies->count; k++) {
            const char *value = remedies->each[k].value;
            buffer_printf(&found, "%s(%s) ", remedies->each[k].option, value != NULL ? value : "");
        }
    }
    buffer_append(&found, "", 1);
    assert_string_equal((const char *)found.data, "2:negative-as-zero() 3:4:skip-rows(Total:) "
                                                  "exact-ids() 5:decimal(point) decimal(comma) ");
    buffer_free(&found);
    line_errors_free(&errors);
    table_file_close(file);
}

static void many_mistakes_are_counted_and_the_first_are_kept(void **state)
{
    (void)state;
    struct line_errors line_errors = {0};
    for (uint64_t line = 100; line > 0; line--) {
        char text[16];
        snprintf(text, sizeof text, "%d", (int)line);
        line_errors_add(&line_errors, line, text);
    }
    assert_int_equal(line_errors.count, 100);
    for (size_t i = 0; i < LINE_ERRORS_SHOWN; i++) {
        assert_int_equal(line_errors.first[i].line, i + 1);
        assert_int_equal(atoi(line_errors.first[i].text), i + 1);
    }
    line_errors_free(&line_errors);
}

/* ---- holds ---- */

/* "ORDER SKU@WAREHOUSE=QUANTITY ... until MINUTES; " for each order. */
static void assert_holds(const char *text, const char *expected)
{
    struct memory_source source;
    struct hold_list list;
    struct line_errors line_errors = {0};
    struct buffer orders = {0};
    struct table_file *file = open_text(&source, text, hold_layouts);
    if (!hold_list_read(&list, &import, file, &line_errors)) {
        fail_msg("%s", line_errors.first[0].text);
    }
    for (uint32_t i = 0; i < list.ids.count; i++) {
        const struct held_order *order = &list.orders[i];
        buffer_printf(&orders, "%s ", id_table_text(&list.ids, i));
        for (size_t k = 0; k < order->line_count; k++) {
            const hf_line *line = &list.lines[order->first_line + k];
            buffer_printf(&orders, "%s@%u=%d ", line->sku, line->warehouse, (int)line->quantity);
        }
        buffer_printf(&orders, "%suntil %d; ", order->allows_backorder ? "may wait " : "",
                      (int)((held_order_end_ms(order, NOW_MS) - NOW_MS) / MINUTE));
    }
    buffer_append(&orders, "", 1);
    assert_string_equal((const char *)orders.data, expected);
    buffer_free(&orders);
    hold_list_free(&list);
    table_file_close(file);
}

static void rows_are_joined_to_orders(void **state)
{
    (void)state;
    assert_holds("order,sku,quantity\n1,B,1\n2,A,1\n1,A,2\n1,B,3\n",
                 "1 A@1=2 B@1=4 until 30; 2 A@1=1 until 30; ");
    assert_holds("Order ID;Article;Qty;Warehouse\n1;B;1;2\n1;B;1;1\n", "1 B@1=1 B@2=1 until 30; ");
    assert_holds("order,sku,quantity,since,ttl\n"
                 "1,A,1,2026-11-20T07:30:00Z,\n"
                 "2,A,1,2026-11-20T07:30:00Z,1h\n"
                 "3,A,1,,600\n"
                 "4,A,1,2026-11-20T06:30:00Z,10m\n",
                 "1 A@1=1 until 25; 2 A@1=1 until 55; 3 A@1=1 until 10; 4 A@1=1 until -55; ");
    assert_holds("order,sku,quantity,since,until\n"
                 "1,A,1,2026-11-20 06:00+00:00,2026-11-20 08:35:00 +01:00\n"
                 "1,B,1,2026-11-20 06:00Z,2026-11-20 08:00:00Z\n",
                 "1 A@1=1 B@1=1 until 25; ");
    assert_holds("{\"order\":17,\"sku\":\"A\",\"quantity\":1,\"until\":1795160160}\n",
                 "17 A@1=1 until 1; ");
    assert_holds("order,sku,quantity,ttl,backordered\n1,A,5,30d,3\n2,A,1,8d,0\n",
                 "1 A@1=5 may wait until 43200; 2 A@1=1 until 11520; ");
    assert_holds("order,sku,quantity\n", "");
    /* What holds nothing any more is left out. */
    assert_holds(
        "order,sku,quantity,status,deleted_at\n1,A,1,active,\n2,A,1,Cancelled,\n3,A,1,,NULL\n"
        "4,A,1,,2026-11-20 07:30\n5,A,0,3,\n",
        "1 A@1=1 until 30; 3 A@1=1 until 30; ");
}

#define BAD_HOLDS(rows, words)                                                                     \
    assert_complaints("order,sku,quantity,since,until,ttl\n" rows, hold_layouts, 1, words)

static void holds_that_are_none(void **state)
{
    (void)state;
    BAD_HOLDS("1,A,0,,,\n", "quantity \"0\" is not between 1 and");
    BAD_HOLDS("1,A,1,11/10/2026 07:00,,\n", "since \"11/10/2026 07:00\" is ambiguous");
    BAD_HOLDS("1,A,1,2026-11-20 10:00Z,,\n", "since \"2026-11-20 10:00Z\" is in the future");
    BAD_HOLDS("1,A,1,2026-11-20 07:00Z,2026-11-20 06:00Z,\n",
              "until \"2026-11-20 06:00Z\" is earlier than");
    BAD_HOLDS("1,A,1,,2027-12-20 06:00Z,\n", "is more than 366 days ahead");
    BAD_HOLDS("1,A,1,,,soon\n", "ttl \"soon\" is not a duration such as");
    assert_complaints("order,sku,quantity,status\n1,A,1,Confirmed\n", hold_layouts, 1,
                      "the order is paid");
    assert_complaints("order,sku,quantity,status\n1,A,1,odd\n", hold_layouts, 1,
                      "status \"odd\" is not a known hold status");
    assert_complaints("order,sku,quantity,operation_type\n1,A,1,lock\n", hold_layouts, 1,
                      "operation_type \"lock\" indicates a change log");
    BAD_HOLDS("1,A,9007199254740991,,,\n1,A,1,,,\n1,A,1,,,\n",
              "line 2: order 1: the total quantity");
    struct buffer text = {0};
    buffer_printf(&text, "order,sku,quantity\n");
    for (int i = 0; i <= LIMIT_LINES; i++) {
        buffer_printf(&text, "1,sku-%d,1\n", i);
    }
    buffer_append(&text, "", 1);
    assert_complaints((const char *)text.data, hold_layouts, 1,
                      "line 2: order 1 has more than 10000 lines");
    buffer_free(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stock_lists_in_many_forms),
        cmocka_unit_test(stocks_that_are_none),
        cmocka_unit_test(each_error_has_its_own_remedies),
        cmocka_unit_test(many_mistakes_are_counted_and_the_first_are_kept),
        cmocka_unit_test(rows_are_joined_to_orders),
        cmocka_unit_test(holds_that_are_none),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
