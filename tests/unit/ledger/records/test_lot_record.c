/* test_lot_record.c - the encodings of lots, and their dates. test_record.c damages them. */
#include "cmocka_with_headers.h"

#include <time.h>

#include "ledger/lot.h"
#include "text.h"

static void every_member_is_decoded(void **state)
{
    (void)state;
    const struct lot_record lot = {LOT_DATE_MAX, LIMIT_TIME_MS, 3, 4, 5, 6, 7, 1};
    struct lot_balance balance = {.lot = TEXT("L"),
                                  .quantity = LIMIT_QUANTITY,
                                  .marked = 2,
                                  .pinned = 3,
                                  .deficit = 4,
                                  .deficit_ms = 5,
                                  .stated_ms = 6,
                                  .arrived_ms = 7,
                                  .has_guessed_marks = 1,
                                  .owed_marks = 8,
                                  .overruled_ms = 9};
    struct lot_units units = {TEXT("L"), TEXT("A"), UINT32_MAX, -LIMIT_QUANTITY, -3, 4, 5, 6,
                              7,         1,         8};
    struct lot_record decoded_lot;
    struct lot_balance decoded_balance;
    struct lot_units decoded_units;
    struct buffer value = {0};
    struct error error;
    lot_record_encode(&value, &lot);
    assert_true(lot_record_decode(buffer_bytes(&value), &decoded_lot, &error));
    assert_memory_equal(&lot, &decoded_lot, sizeof lot);

    buffer_clear(&value);
    lot_balance_write(&value, &balance);
    lot_units_write(&value, &units);
    struct reader in = reader_of(buffer_bytes(&value));
    assert_true(lot_balance_next(&in, &decoded_balance) && lot_units_next(&in, &decoded_units));
    assert_true(bytes_equal(balance.lot, decoded_balance.lot));
    assert_true(bytes_equal(units.lot, decoded_units.lot) &&
                bytes_equal(units.sku, decoded_units.sku));
    balance.lot = decoded_balance.lot;
    units.lot = decoded_units.lot;
    units.sku = decoded_units.sku;
    assert_memory_equal(&balance, &decoded_balance, sizeof balance);
    assert_memory_equal(&units, &decoded_units, sizeof units);
    buffer_free(&value);
}

static void tables_lists_and_ids_have_a_limited_length(void **state)
{
    (void)state;
    const uint8_t id[LIMIT_LOT_BYTES + 1] = {0};
    struct buffer table = {0};
    struct buffer list = {0};
    struct lot_table decoded;
    struct error error;
    lot_table_begin(&table, 0);
    for (int count = 0; count <= LIMIT_LISTED_LOTS + 1; count++) {
        assert_int_equal(lot_table_decode(buffer_bytes(&table), &decoded, &error),
                         count >= 1 && count <= LIMIT_LEVEL_LOTS);
        assert_int_equal(lot_list_is_valid(buffer_bytes(&list)), count <= LIMIT_LISTED_LOTS);
        lot_balance_write(&table, &(struct lot_balance){.lot = TEXT("L"), .quantity = 1});
        lot_units_write(&list, &(struct lot_units){.lot = TEXT("L"), .quantity = 1});
    }
    for (size_t length = 0; length <= sizeof id; length++) {
        buffer_clear(&list);
        lot_units_write(&list, &(struct lot_units){.lot = bytes_of(id, length)});
        assert_int_equal(lot_list_is_valid(buffer_bytes(&list)),
                         length >= 1 && length <= LIMIT_LOT_BYTES);
    }
    buffer_free(&table);
    buffer_free(&list);
}

static void dates_agree_with_the_c_library(void **state)
{
    (void)state;
    const time_t day_seconds = 86400;
    struct tm day = {0};
    for (time_t start = 0; day.tm_year + 1900 <= 2400; start += day_seconds) {
        char text[LOT_DATE_TEXT_BYTES];
        char formatted[LOT_DATE_TEXT_BYTES];
        struct error error;
        int64_t date;
        assert_int_not_equal(strftime(text, sizeof text, "%F", gmtime_r(&start, &day)), 0);
        assert_true(lot_date_parse("expires", bytes_of_string(text), &date, &error));
        assert_string_equal(lot_date_format(date, formatted), text);
        assert_int_equal(lot_expiry_ms(date, 0), (start + day_seconds) * 1000);
    }
}

static void invalid_dates_are_refused(void **state)
{
    (void)state;
    static const char *const texts[] = {"1969-12-31", "9999-01-01", "2100-02-29", "2027-04-31",
                                        "2027-00-10", "2027-13-01", "2027-01-00", "2027-1-1",
                                        "2027/01/01", "2027-01-0x", "0000-00-00", "2027-01-011"};
    struct error error;
    int64_t date;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        assert_false(lot_date_parse("expires", bytes_of_string(texts[i]), &date, &error));
    }
    assert_false(lot_expiry_check(0, 1, &error));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_member_is_decoded),
        cmocka_unit_test(tables_lists_and_ids_have_a_limited_length),
        cmocka_unit_test(dates_agree_with_the_c_library),
        cmocka_unit_test(invalid_dates_are_refused),
    };
    return cmocka_run_group_tests_name("ledger/lot_record", tests, NULL, NULL);
}
