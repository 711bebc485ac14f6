/*
 * orders_file_test.c - files of orders, plain and compressed: rows as numbers, and faults of files.
 * What a table may look like is tested in table_file_test.c.
 */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <zlib.h>

#include "base/limits.h"
#include "load/orders_file.h"
#include "memory_source.h"

static const struct table_form usual;

static bool read_orders(struct orders *orders, struct bytes text, struct error *error)
{
    struct memory_source source = {text, 3};
    return orders_read(orders, memory_source_read, &source, "orders.csv", &usual, error);
}

#define HEADER "time,invoice,stock_code,quantity\n"

static void assert_refused(struct bytes text, const char *part)
{
    struct orders orders;
    struct error error = {0};
    assert_false(read_orders(&orders, text, &error));
    if (strstr(error.text, part) == NULL) {
        fail_msg("\"%s\" does not speak of \"%s\"", error.text, part);
    }
}

static void assert_row(const struct orders *orders, size_t row, const char *invoice,
                       const char *sku, int64_t quantity)
{
    assert_true(row < orders->row_count);
    assert_string_equal(id_table_text(&orders->invoices, orders->rows[row].invoice), invoice);
    assert_string_equal(id_table_text(&orders->skus, orders->rows[row].sku), sku);
    assert_int_equal(orders->rows[row].quantity, quantity);
}

/* ---- cases ---- */

static void rows_and_numbers_in_order_of_appearance(void **state)
{
    (void)state;
    struct orders orders;
    struct error error;
    static const char text[] = HEADER "2010-12-01 08:26:00,536365,85123A,6\n"
                                      "t,C1,85123a,-2\n"
                                      "t,536365,85123a,+03";
    assert_true(read_orders(&orders, BYTES_LITERAL(text), &error));
    assert_int_equal(orders.row_count, 3);
    assert_int_equal(orders.skus.count, 2); /* they differ by case alone */
    assert_int_equal(orders.invoices.count, 2);
    assert_row(&orders, 0, "536365", "85123A", 6);
    assert_row(&orders, 1, "C1", "85123a", -2);
    assert_row(&orders, 2, "536365", "85123a", 3);
    assert_int_equal(orders.rows[2].invoice, 0);
    orders_free(&orders);
}

/* As a well-known file of orders has them. */
static void columns_have_other_names(void **state)
{
    (void)state;
    struct orders orders;
    struct error error;
    assert_true(read_orders(&orders,
                            BYTES_LITERAL("InvoiceNo,StockCode,Description,Quantity,InvoiceDate\n"
                                          "536365,85123A,LANTERN,6,2010-12-01 08:26\n"),
                            &error));
    assert_int_equal(orders.row_count, 1);
    assert_row(&orders, 0, "536365", "85123A", 6);
    orders_free(&orders);
    assert_true(read_orders(&orders, BYTES_LITERAL("order_id;SKU;Qty\no-1;a;2\n"), &error));
    assert_row(&orders, 0, "o-1", "a", 2);
    orders_free(&orders);
}

static void header_alone_is_a_file_without_orders(void **state)
{
    (void)state;
    struct orders orders;
    struct error error;
    assert_true(read_orders(&orders, BYTES_LITERAL(HEADER), &error));
    assert_int_equal(orders.row_count, 0);
    orders_free(&orders);
}

static void what_is_wrong_is_named(void **state)
{
    (void)state;
    assert_refused(BYTES_LITERAL(""), "orders.csv: the file is empty");
    assert_refused(BYTES_LITERAL("t,a,b,1\n"), "orders.csv: line 1: missing header");
    assert_refused(BYTES_LITERAL(HEADER "t,a,b,1\nt,a,b\n"), "line 3: the row has 3 cells");
    assert_refused(BYTES_LITERAL(HEADER "t,a,b,1\nt,,b,1\n"),
                   "line 3: missing invoice in \"t,,b,1\"");
    assert_refused(BYTES_LITERAL(HEADER "t,a,b,x\n"), "line 2: quantity \"x\" is not a whole");
    assert_refused(BYTES_LITERAL(HEADER "t,a,b,9007199254740992\n"), "is not between");
}

static void long_ids_are_bounded(void **state)
{
    (void)state;
    struct buffer text = {0};
    buffer_printf(&text, HEADER "t,%0255d,b,1\n", 0);
    struct orders orders;
    struct error error;
    assert_true(read_orders(&orders, buffer_bytes(&text), &error));
    orders_free(&orders);
    buffer_printf(&text, "t,%0256d,b,1\n", 0);
    assert_refused(buffer_bytes(&text), "is 256 bytes long; the maximum is 255");
    buffer_free(&text);
}

/* ---- files ---- */

static char *write_temporary(const void *data, size_t len)
{
    char *path = memory_strdup("/tmp/holdfast-orders-XXXXXX");
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, data, len), (ssize_t)len);
    close(fd);
    return path;
}

static struct buffer compressed(const char *text, size_t len)
{
    char *path = write_temporary("", 0);
    gzFile file = gzopen(path, "wb");
    assert_int_equal(gzwrite(file, text, (unsigned)len), (int)len);
    assert_int_equal(gzclose(file), Z_OK);
    struct buffer out = {0};
    FILE *in = fopen(path, "r");
    assert_non_null(in);
    out.len = fread(buffer_reserve(&out, 1 << 20), 1, 1 << 20, in);
    fclose(in);
    unlink(path);
    free(path);
    return out;
}

static struct buffer many_orders(void)
{
    struct buffer text = {0};
    buffer_printf(&text, HEADER);
    for (int i = 0; i < 5000; i++) {
        buffer_printf(&text, "2010-12-01,%d,sku-%d,%d\n", i / 3, i * 7919 % 997, i % 50);
    }
    return text;
}

static void plain_and_compressed_files_read_alike(void **state)
{
    (void)state;
    struct buffer text = many_orders();
    struct buffer gz = compressed((const char *)text.data, text.len);
    const struct buffer *const forms[] = {&text, &gz};
    for (size_t i = 0; i < 2; i++) {
        char *path = write_temporary(forms[i]->data, forms[i]->len);
        struct orders orders;
        struct error error;
        assert_true(orders_read_file(&orders, path, &usual, &error));
        assert_int_equal(orders.row_count, 5000);
        assert_int_equal(orders.skus.count, 997);
        assert_row(&orders, 4999, "1666", "sku-199", 49);
        orders_free(&orders);
        unlink(path);
        free(path);
    }
    buffer_free(&gz);
    buffer_free(&text);
}

static void a_file_cut_short_is_refused_wherever_it_is_cut(void **state)
{
    (void)state;
    struct buffer text = many_orders();
    struct buffer gz = compressed((const char *)text.data, text.len);
    for (size_t len = 1; len < gz.len; len += gz.len / 97) {
        char *path = write_temporary(gz.data, len);
        struct orders orders;
        struct error error = {0};
        assert_false(orders_read_file(&orders, path, &usual, &error));
        assert_non_null(strstr(error.text, path));
        unlink(path);
        free(path);
    }
    char *path = write_temporary(gz.data, gz.len - 1); /* even in the trailer */
    struct orders orders;
    struct error error = {0};
    assert_false(orders_read_file(&orders, path, &usual, &error));
    assert_non_null(strstr(error.text, "truncated"));
    unlink(path);
    free(path);
    buffer_free(&gz);
    buffer_free(&text);
}

static void a_corrupt_file_is_refused(void **state)
{
    (void)state;
    struct buffer text = many_orders();
    struct buffer gz = compressed((const char *)text.data, text.len);
    gz.data[gz.len / 2] ^= 0x55;
    char *path = write_temporary(gz.data, gz.len);
    struct orders orders;
    struct error error = {0};
    assert_false(orders_read_file(&orders, path, &usual, &error));
    unlink(path);
    free(path);
    buffer_free(&gz);
    buffer_free(&text);
}

static void what_is_no_file_is_named(void **state)
{
    (void)state;
    struct orders orders;
    struct error error = {0};
    assert_false(orders_read_file(&orders, "/nonexistent/x.csv", &usual, &error));
    assert_string_equal(error.text, "/nonexistent/x.csv: No such file or directory");
    assert_false(orders_read_file(&orders, "/tmp", &usual, &error));
    assert_non_null(strstr(error.text, "Is a directory"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_and_numbers_in_order_of_appearance),
        cmocka_unit_test(columns_have_other_names),
        cmocka_unit_test(header_alone_is_a_file_without_orders),
        cmocka_unit_test(what_is_wrong_is_named),
        cmocka_unit_test(long_ids_are_bounded),
        cmocka_unit_test(plain_and_compressed_files_read_alike),
        cmocka_unit_test(a_file_cut_short_is_refused_wherever_it_is_cut),
        cmocka_unit_test(a_corrupt_file_is_refused),
        cmocka_unit_test(what_is_no_file_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
