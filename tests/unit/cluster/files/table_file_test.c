/*
 * table_file_test.c - one small table in every form in which people save one gives the same cells;
 * what is wrong is named with its line, its value and what to do.
 */
#include "cmocka_test.h"

#include "base/limits.h"
#include "base/random.h"
#include "files/table_file.h"
#include "memory_source.h"

static const struct table_column columns[] = {{.name = "stock_code"},
                                              {.name = "quantity"},
                                              {.name = "place", .optional = true},
                                              {.name = NULL}};
static const struct table_form usual;

/* "MUG:6 ..." for the rows of the file; fails the test where it can't be read. */
static void assert_rows(struct bytes text, const struct table_form *form, const char *expected)
{
    struct memory_source source = {text, 7};
    struct error error = {0};
    struct buffer rows = {0};
    struct table_file *file =
        table_file_open_source(memory_source_read, &source, "orders.csv", columns, form, &error);
    enum table_outcome outcome = TABLE_FILE_FAILED;
    while (file != NULL && (outcome = table_file_next(file, &error)) == TABLE_FILE_ROW) {
        struct bytes sku;
        int64_t quantity;
        if (!table_file_id(file, 0, &sku, &error) ||
            !table_file_number(file, 1, -LIMIT_QUANTITY, LIMIT_QUANTITY, &quantity, &error)) {
            break;
        }
        buffer_printf(&rows, "%.*s:%d ", (int)sku.len, (const char *)sku.data, (int)quantity);
    }
    table_file_close(file);
    if (outcome != TABLE_FILE_END) {
        fail_msg("\"%.*s\": %s", (int)text.len, (const char *)text.data, error.text);
    }
    if (!bytes_equal(buffer_bytes(&rows), bytes_of_string(expected))) {
        fail_msg("\"%.*s\" gives \"%.*s\"", (int)text.len, (const char *)text.data, (int)rows.len,
                 (const char *)rows.data);
    }
    buffer_free(&rows);
}

#define ROWS(text) assert_rows(BYTES_LITERAL(text), &usual, "MUG:6 CUP:-2 ")

static void one_table_in_many_forms(void **state)
{
    (void)state;
    ROWS("stock_code,quantity\nMUG,6\nCUP,-2\n");
    ROWS("stock_code,quantity\r\nMUG,6\r\nCUP,-2");
    ROWS("stock_code,quantity\rMUG,6\rCUP,-2\r");
    ROWS("stock_code,quantity\nMUG,6\r\nCUP,-2\n\n\n");
    /* separators */
    ROWS("stock_code;quantity\nMUG;6\nCUP;-2\n");
    ROWS("stock_code\tquantity\nMUG\t6\nCUP\t-2\n");
    ROWS("stock_code|quantity\nMUG|6\nCUP|-2\n");
    ROWS("sep=;\nstock_code;quantity\nMUG;6\nCUP;-2\n");
    ROWS("stock_code,quantity,\nMUG,6,\nCUP,-2,\n");
    ROWS("stock_code, quantity\nMUG, 6\n\"CUP\" , \"-2\"\n");
    ROWS("\"stock_code\",\"quantity\"\n\"MUG\",\"6\"\n\"CUP\",\"-2\"\n");
    /* columns */
    ROWS("quantity,stock_code\n6,MUG\n-2,CUP\n");
    ROWS("time,QUANTITY,Remark,Stock Code\nx,6,,MUG\n,-2,\"a,b\",CUP\n");
    ROWS("stock_code,quantity,remark\nMUG,6\nCUP,-2,checked\n");
    /* rows that are none */
    ROWS("Orders of December,\n,\nstock_code,quantity\nMUG,6\n,\n   \nCUP,-2\n,\n,\n");
    ROWS("Exported: \"today\"\n\nstock_code,quantity\nMUG,6\nCUP,-2\n");
    /* quotes and line breaks that hide no row */
    ROWS("stock_code,remark,quantity\nMUG,12\" high,6\nCUP,\"red, big\nnew, boxed\",-2\n");
    ROWS("\"Stock\nCode\",Quantity *\nMUG,6\nCUP,-2\n");
    /* cells */
    ROWS("stock_code,quantity\n MUG ,6.0\nCUP\xc2\xa0,-2E+00\n");
    /* objects */
    ROWS("{\"stock_code\":\"MUG\",\"quantity\":6}\n{\"quantity\":-2.0,\"stock_code\":\"CUP\"}");
    ROWS("\n {\"stock_code\":\"MUG\",\"Quantity\":\"6\"}\r\n\r\n"
         "{\"place\":null,\"remark\":{\"a\":[]},\"quantity\":\"-2\",\"stock_code\":\"CUP\"}\r\n");
    /* encodings */
    ROWS("\xef\xbb\xbfstock_code,quantity\nMUG,6\nCUP,-2\n");
    ROWS("\xff\xfes\0t\0o\0c\0k\0_\0c\0o\0d\0e\0\t\0q\0u\0a\0n\0t\0i\0t\0y\0\n\0M\0U\0G\0\t\0"
         "6\0\r\0\n\0C\0U\0P\0\t\0-\0"
         "2\0");
}

static void what_a_file_does_not_say_of_itself(void **state)
{
    (void)state;
    const struct table_form cp1252 = {.encoding = "cp1252"};
    const struct table_form exact = {.exact_ids = true};
    assert_rows(BYTES_LITERAL("stock_code,quantity\ncaf\xe9,1\n"), &cp1252, "caf\xc3\xa9:1 ");
    assert_rows(BYTES_LITERAL("stock_code,quantity\n MUG ,1\n536366.0,2\n"), &exact,
                " MUG :1 536366.0:2 ");
}

/* As databases write a table without a header. */
static void rows_without_a_header(void **state)
{
    (void)state;
    const struct table_form named = {.columns = "id,stock_code,place,quantity"};
    assert_rows(BYTES_LITERAL("1\tMUG\t\\N\t6\n2\tCUP\ta\\\nb\t-2\n"), &named, "MUG:6 CUP:-2 ");
    assert_rows(BYTES_LITERAL("1,\"MUG\",\"a \\\"b\\\", c\",6\r\n2,CUP,,-2"), &named,
                "MUG:6 CUP:-2 ");
    assert_rows(BYTES_LITERAL("1;A\\\\B;\\\\;6\n1;A\\B\\;C;;7\n"), &named, "A\\B:6 A\\B;C:7 ");
    assert_rows(BYTES_LITERAL(""), &named, "");
}

/* Reads until something is refused, which must say all of it. */
static void assert_refused_in(struct bytes text, const struct table_form *form, const char *words)
{
    struct memory_source source = {text, 5};
    struct error error = {0};
    bool good = true;
    struct table_file *file =
        table_file_open_source(memory_source_read, &source, "orders.csv", columns, form, &error);
    while (file != NULL && good && table_file_next(file, &error) == TABLE_FILE_ROW) {
        struct bytes sku;
        int64_t quantity;
        good = table_file_id(file, 0, &sku, &error) &&
               table_file_number(file, 1, -LIMIT_QUANTITY, LIMIT_QUANTITY, &quantity, &error);
    }
    table_file_close(file);
    if (strstr(error.text, words) == NULL || strncmp(error.text, "orders.csv: ", 12) != 0) {
        fail_msg("\"%s\" does not say \"%s\"", error.text, words);
    }
}

static void assert_refused(struct bytes text, const char *words)
{
    assert_refused_in(text, &usual, words);
}

#define HEADER               "stock_code,quantity,remark\n"
#define REFUSED(text, words) assert_refused(BYTES_LITERAL(text), words)

static void headers_that_are_none(void **state)
{
    (void)state;
    REFUSED("", "the file is empty");
    REFUSED("\n \n", "the file is empty");
    REFUSED("MUG,6\n",
            "line 1: missing header: expected a line with the columns stock_code,quantity above "
            "the rows; found \"MUG,6\"");
    REFUSED("\nsku,quantity\n",
            "line 2: the header has no column stock_code; found \"sku,quantity\"");
    REFUSED("quantity,stock_code,Quantity\n", "line 1: the header has two columns quantity");
    const struct table_form named = {.columns = "stock_code,place,quantity"};
    const struct table_form short_named = {.columns = "stock_code,place"};
    assert_refused_in(BYTES_LITERAL("MUG,6\n"), &named,
                      "line 1: --columns lists 3 names, but the row");
    assert_refused_in(BYTES_LITERAL("MUG,6\n"), &short_named,
                      "--columns: the header has no column");
    assert_refused_in(BYTES_LITERAL("{\"quantity\": 1}\n"), &named,
                      "--columns cannot be used with JSON");
    /* The reason in parentheses is libzip's, and differs between its versions. */
    REFUSED("PK\x03\x04rubbish", "the workbook is damaged (");
    REFUSED("PK\x03\x04rubbish", " zip archive); save it again, or save the sheet as CSV");
    REFUSED("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "save the sheet as CSV");
}

static void rows_that_are_none(void **state)
{
    (void)state;
    REFUSED("stock_code\tquantity\nA\\\\B\t1\n",
            "line 2: stock_code \"A\\\\B\" may contain an escaped backslash");
    REFUSED("stock_code\tquantity\nA\tNULL\n", "line 2: missing quantity in");
    REFUSED(HEADER "MUG,1\nMUG\n", "line 3: the row has 1 cell, but the header has 3: \"MUG\"");
    REFUSED(
        HEADER "MUG,1",
        "line 2: the row has 2 cells, but the header has 3: \"MUG,1\"; the file may be truncated");
    REFUSED(HEADER "MUG,1,000,x\n",
            "line 2: the row has 4 cells, but the header has 3: \"MUG,1,000,x\"; quote any value");
    REFUSED("stock_code,quantity,\nMUG,1,000\n",
            "line 2: the row has 3 cells, but the header has 2");
    REFUSED(HEADER "Total,,9\n", "line 2: missing quantity in \"Total,,9\"; fill it in, or remove");
    REFUSED(HEADER ",9,Total\n", "line 2: missing stock_code in \",9,Total\"");
    REFUSED(HEADER "MUG,six,\n", "line 2: quantity \"six\" is not a whole number");
    REFUSED(HEADER "MUG,\"1,000\",\n", "line 2: quantity \"1,000\" is ambiguous (1000 or 1.000)");
    REFUSED(HEADER "1.5E+06,1,\n",
            "line 2: stock_code \"1.5E+06\" looks like an id that was converted");
    REFUSED(HEADER "caf\xe9,1,\n", "line 2: stock_code \"caf\xe9\" is not valid UTF-8");
    REFUSED(HEADER "M\0G,1,\n", "line 2: NUL byte after \"M\"");
    REFUSED(HEADER "MUG,1,\"big\nCUP,2,\nPIPE,3,12\"\n",
            "line 2: the quote that opens cell 3 is not closed");
    REFUSED("stock_code\tquantity\n\"MUG\t1\nPIPE 12\"\t3\n",
            "line 2: the quote that opens cell 1");
    REFUSED(HEADER "\"M\"G,1,\n",
            "line 2: unexpected text after the quoted value \"M\"; double any quote");
    REFUSED(HEADER "\"M\nG,1,\n", "line 2: unterminated quote in this record");
    /* Lines inside of quotes count for what comes after them. */
    REFUSED(HEADER "MUG,1,\"a\n\nb\"\nMUG\n", "line 5: the row has 1 cell");
}

static void objects_that_are_none(void **state)
{
    (void)state;
    REFUSED("{\"stock_code\":\"MUG\"}\n",
            "line 1: the object has no field quantity; found \"{\"stock_code\":\"MUG\"}\"");
    REFUSED("[{\"stock_code\":\"MUG\",\"quantity\":1}]\n",
            "line 1: expected one JSON object per line; convert");
#define FIRST "{\"stock_code\":\"MUG\",\"quantity\":1}\n"
    REFUSED(FIRST "{\"stock_code\":\"CUP\"}\n",
            "line 2: missing quantity in \"{\"stock_code\":\"CUP\"}\"");
    REFUSED(FIRST "\n{\"stock_code\":\"CUP\",\n", "line 3: invalid JSON: ");
    REFUSED(FIRST "{\"stock_code\":\"A\",\"stock_code\":\"B\",\"quantity\":1}\n",
            "line 2: invalid JSON");
    REFUSED(FIRST "{\"stock_code\":\"A\",\"Stock Code\":\"B\",\"quantity\":1}\n",
            "line 2: two fields map to the column stock_code");
    REFUSED(FIRST "{\"stock_code\":\"A\",\"quantity\":1.5}\n",
            "line 2: quantity \"1.5\" is not a whole");
    REFUSED(FIRST "{\"stock_code\":\"A\",\"quantity\":99999999999999999999}\n",
            "line 2: invalid JSON: too");
}

static void a_row_that_is_none_does_not_end_the_table(void **state)
{
    (void)state;
    struct memory_source source = {BYTES_LITERAL("stock_code,quantity\nMUG\nCUP,1\n"), 100};
    struct error error;
    struct bytes sku;
    struct table_file *file =
        table_file_open_source(memory_source_read, &source, "x", columns, &usual, &error);
    assert_non_null(file);
    assert_int_equal(table_file_next(file, &error), TABLE_FILE_BAD_ROW);
    assert_int_equal(table_file_next(file, &error), TABLE_FILE_ROW);
    assert_true(table_file_id(file, 0, &sku, &error));
    assert_true(bytes_equal(sku, BYTES_LITERAL("CUP")));
    table_file_refuse(file, 0, &error, "is not for sale");
    assert_string_equal(error.text, "x: line 3: stock_code \"CUP\" is not for sale");
    assert_int_equal(table_file_next(file, &error), TABLE_FILE_END);
    table_file_close(file);
}

static void a_column_that_a_file_may_have(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        const char *place;
    } cases[] = {{"stock_code,quantity\nMUG,1\n", ""},
                 {"stock_code,quantity,place\nMUG,1\n", ""},
                 {"stock_code\tquantity\tplace\nMUG\t1\tNULL\n", ""},
                 {"stock_code\tquantity\tplace\nMUG\t1\t5 \"B\"\n", "5 \"B\""},
                 {"Place;stock_code;quantity\n shelf 9 ;MUG;1\n", "shelf 9"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct memory_source source = {bytes_of_string(cases[i].text), 100};
        struct error error;
        struct table_file *file =
            table_file_open_source(memory_source_read, &source, "x", columns, &usual, &error);
        assert_non_null(file);
        assert_int_equal(table_file_next(file, &error), TABLE_FILE_ROW);
        assert_true(bytes_equal(table_file_text(file, 2), bytes_of_string(cases[i].place)));
        table_file_close(file);
    }
}

static void records_are_bounded(void **state)
{
    (void)state;
    struct buffer text = {0};
    buffer_printf(&text, HEADER "\"");
    memset(buffer_reserve(&text, LIMIT_CSV_RECORD_BYTES + 1), 'x', LIMIT_CSV_RECORD_BYTES + 1);
    text.len += LIMIT_CSV_RECORD_BYTES + 1;
    assert_refused(buffer_bytes(&text), "line 2: the record is longer than 64 KiB");
    buffer_clear(&text);
    buffer_printf(&text, HEADER);
    for (int i = 0; i < CSV_FIELDS; i++) {
        buffer_append(&text, ",", 1);
    }
    assert_refused(buffer_bytes(&text), "line 2: too many fields");
    buffer_clear(&text);
    buffer_printf(&text, "{\"stock_code\":\"A\",\"quantity\":1}\n{\"stock_code\":\"");
    memset(buffer_reserve(&text, 3 * LIMIT_CSV_RECORD_BYTES), 'x', 3 * LIMIT_CSV_RECORD_BYTES);
    text.len += 3 * LIMIT_CSV_RECORD_BYTES;
    assert_refused(buffer_bytes(&text), "line 2: the line is longer than 64 KiB");
    buffer_free(&text);
}

/* Whatever comes: rows or words, and nothing that sanitizers know of. */
static void rubbish_is_read_or_refused(void **state)
{
    (void)state;
    struct random random = {12345};
    for (int round = 0; round < 500; round++) {
        /* Pieces that mean something to the reader, and some that don't. */
        static const char *const pieces[] = {
            "stock_code", "quantity", ",",    ";",     "\t",
            "\n",         "\r",       "\"",   "\"\"",  "1",
            "-2",         "6E+0",     "0.0",  "\xff",  "\xfe",
            " ",          "\xc2\xa0", "MUG",  "1,000", "sep=",
            "#N/A",       "x",        "\x80", HEADER,  "\xef\xbb\xbf",
            "}\n{",       "[",        ":",    "null",  "{\"stock_code\":\"A\",\"quantity\":1"};
        struct buffer text = {0};
        if (round % 3 == 0) {
            buffer_printf(&text, "{\"stock_code\":\"A\",\"quantity\":1}\n{\"stock_code\":");
        }
        while (text.len < 200) {
            const char *piece = pieces[random_next(&random) % (sizeof pieces / sizeof *pieces)];
            buffer_append(&text, piece, strlen(piece));
        }
        struct memory_source source = {buffer_bytes(&text), 1 + random_next(&random) % 50};
        struct error error = {0};
        struct table_file *file =
            table_file_open_source(memory_source_read, &source, "rubbish", columns, &usual, &error);
        enum table_outcome outcome = TABLE_FILE_FAILED;
        while (file != NULL && (outcome = table_file_next(file, &error)) != TABLE_FILE_END &&
               outcome != TABLE_FILE_FAILED) {
            struct bytes sku;
            int64_t quantity;
            if (outcome == TABLE_FILE_ROW) {
                (void)table_file_id(file, 0, &sku, &error);
                (void)table_file_number(file, 1, 0, 9, &quantity, &error);
            }
        }
        assert_true(outcome == TABLE_FILE_END || strncmp(error.text, "rubbish: ", 9) == 0);
        table_file_close(file);
        buffer_free(&text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_table_in_many_forms),
        cmocka_unit_test(what_a_file_does_not_say_of_itself),
        cmocka_unit_test(rows_without_a_header),
        cmocka_unit_test(headers_that_are_none),
        cmocka_unit_test(rows_that_are_none),
        cmocka_unit_test(objects_that_are_none),
        cmocka_unit_test(a_row_that_is_none_does_not_end_the_table),
        cmocka_unit_test(a_column_that_a_file_may_have),
        cmocka_unit_test(records_are_bounded),
        cmocka_unit_test(rubbish_is_read_or_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
