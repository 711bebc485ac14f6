/* Reads: what a request is made of must not decide whether its answer can be made. */
#include "cmocka_test.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/command.h"
#include "memory_store.h"
#include "query/query.h"

enum { SKUS = 10000 };

static void append_varint(struct buffer *out, uint64_t value)
{
    for (; value >= 0x80; value >>= 7) {
        uint8_t byte = (uint8_t)(value | 0x80);
        buffer_append(out, &byte, 1);
    }
    uint8_t byte = (uint8_t)value;
    buffer_append(out, &byte, 1);
}

/* Field 1 of any message, length-delimited: a string's or a nested message's. */
static void append_field(struct buffer *out, struct bytes value)
{
    append_varint(out, 1 << 3 | 2);
    append_varint(out, value.len);
    buffer_append_bytes(out, value);
}

/* A SKU as long as may be. */
static struct bytes sku_of(int number, char text[LIMIT_ID_BYTES + 1])
{
    memset(text, 's', LIMIT_ID_BYTES);
    text[LIMIT_ID_BYTES] = '\0';
    char digits[8];
    int len = snprintf(digits, sizeof digits, "%05d", number);
    memcpy(text, digits, (size_t)len);
    return bytes_of(text, LIMIT_ID_BYTES);
}

static void set_stock(struct ledger *ledger, uint64_t index, struct bytes sku, int64_t quantity)
{
    struct buffer entry = {0};
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = 1700000000000};
    const struct ledger_command command = {
        .kind = LEDGER_SET_STOCK, .sku = sku, .request_id = sku, .quantity = quantity};
    struct error error = {0};
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, &command);
    ledger_entry_finish(&entry, 1);
    if (!ledger_apply(ledger, index, buffer_bytes(&entry), NULL, NULL, &error)) {
        fail_msg("%s", error.text);
    }
    buffer_free(&entry);
}

static void stock_everything(struct ledger *ledger)
{
    struct buffer entry = {0};
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = 1700000000000};
    ledger_entry_begin(&entry, &header);
    for (int i = 0; i < SKUS; i++) {
        char text[LIMIT_ID_BYTES + 1];
        char request[16];
        snprintf(request, sizeof request, "r-%d", i);
        struct buffer encoded = {0};
        struct ledger_command command = {.kind = LEDGER_SET_STOCK,
                                         .sku = sku_of(i, text),
                                         .request_id = bytes_of_string(request),
                                         .quantity = LIMIT_QUANTITY};
        ledger_command_encode(&encoded, &command);
        ledger_entry_append_encoded(&entry, buffer_bytes(&encoded));
        buffer_free(&encoded);
    }
    ledger_entry_finish(&entry, SKUS);
    struct error error = {0};
    if (!ledger_apply(ledger, 1, buffer_bytes(&entry), NULL, NULL, &error)) {
        fail_msg("%s", error.text);
    }
    buffer_free(&entry);
}

/* BatchGetStock of all SKUs whose first key names its SKU many times over. protobuf keeps the last
 * one, but each has cost memory: the message is as large as may be, and so is what it decodes to.
 */
static struct buffer greedy_request(void)
{
    struct buffer rest = {0};
    for (int i = 1; i < SKUS; i++) {
        char text[LIMIT_ID_BYTES + 1];
        struct buffer key = {0};
        append_field(&key, sku_of(i, text));
        append_field(&rest, buffer_bytes(&key));
        buffer_free(&key);
    }
    struct buffer key = {0};
    for (int i = 0; i < 500000; i++) {
        append_field(&key, (struct bytes){0});
    }
    struct buffer filler = {0};
    size_t room = LIMIT_MESSAGE_BYTES - rest.len - key.len - 400;
    memset(buffer_reserve(&filler, room), 'x', room);
    filler.len = room;
    append_field(&key, buffer_bytes(&filler));
    char text[LIMIT_ID_BYTES + 1];
    append_field(&key, sku_of(0, text));

    struct buffer request = {0};
    append_field(&request, buffer_bytes(&key));
    buffer_append_bytes(&request, buffer_bytes(&rest));
    assert_true(request.len <= LIMIT_MESSAGE_BYTES);
    buffer_free(&filler);
    buffer_free(&key);
    buffer_free(&rest);
    return request;
}

static void test_a_request_that_takes_all_its_memory_is_answered(void **state)
{
    (void)state;
    struct error error = {0};
    struct memory_store *store = memory_store_new();
    struct ledger *ledger = ledger_open(memory_store_interface(store), &error);
    assert_non_null(ledger);
    stock_everything(ledger);
    struct arena arena;
    struct arena replies;
    arena_init(&arena, LIMIT_DECODE_BYTES);
    arena_init(&replies, LIMIT_REPLY_ARENA_BYTES);

    struct buffer request = greedy_request();
    struct query_freshness freshness;
    const struct query *query = query_of(&holdfast__v1__batch_get_stock_request__descriptor);
    if (!query_check(query, &arena, buffer_bytes(&request), &freshness, &error)) {
        fail_msg("%s", error.text);
    }
    assert_true(arena.used > LIMIT_DECODE_BYTES - (5u << 20)); /* it is greedy indeed */
    struct buffer response = {0};
    const struct query_state state_now = {.ledger = ledger, .applied_index = 1};
    assert_int_equal(
        query_run(query, &arena, &replies, &state_now, buffer_bytes(&request), &response, &error),
        QUERY_DONE);
    Holdfast__V1__BatchGetStockResponse *decoded =
        holdfast__v1__batch_get_stock_response__unpack(NULL, response.len, response.data);
    assert_non_null(decoded);
    assert_int_equal(decoded->n_stocks, SKUS);
    assert_int_equal(decoded->log_index, 1);
    assert_null(decoded->age); /* nobody has asked */
    holdfast__v1__batch_get_stock_response__free_unpacked(decoded, NULL);

    buffer_free(&response);
    buffer_free(&request);
    arena_free(&replies);
    arena_free(&arena);
    ledger_close(ledger);
    memory_store_free(store);
}

/* ---- lists that leave some out ---- */

struct asking {
    struct memory_store *store;
    struct ledger *ledger;
    struct arena arena;
    struct arena replies;
    struct buffer request;
    struct buffer response;
};

static void asking_begin(struct asking *asking)
{
    struct error error = {0};
    *asking = (struct asking){.store = memory_store_new()};
    asking->ledger = ledger_open(memory_store_interface(asking->store), &error);
    assert_non_null(asking->ledger);
    arena_init(&asking->arena, LIMIT_DECODE_BYTES);
    arena_init(&asking->replies, LIMIT_REPLY_ARENA_BYTES);
}

static void asking_end(struct asking *asking)
{
    buffer_free(&asking->request);
    buffer_free(&asking->response);
    arena_free(&asking->replies);
    arena_free(&asking->arena);
    ledger_close(asking->ledger);
    memory_store_free(asking->store);
}

static Holdfast__V1__ListStockResponse *list_stock(struct asking *asking,
                                                   const Holdfast__V1__ListStockRequest *request)
{
    size_t size = holdfast__v1__list_stock_request__get_packed_size(request);
    buffer_clear(&asking->request);
    asking->request.len =
        holdfast__v1__list_stock_request__pack(request, buffer_reserve(&asking->request, size));
    struct query_freshness freshness;
    struct error error = {0};
    const struct query *query = query_of(&holdfast__v1__list_stock_request__descriptor);
    const struct query_state now = {.ledger = asking->ledger, .applied_index = 9};
    buffer_clear(&asking->response);
    assert_true(
        query_check(query, &asking->arena, buffer_bytes(&asking->request), &freshness, &error));
    assert_int_equal(query_run(query, &asking->arena, &asking->replies, &now,
                               buffer_bytes(&asking->request), &asking->response, &error),
                     QUERY_DONE);
    return holdfast__v1__list_stock_response__unpack(NULL, asking->response.len,
                                                     asking->response.data);
}

/* 10,000 stocks with plenty lie between the first that is sold out and the others. */
static void test_a_list_of_low_stocks_looks_at_so_many_for_a_page(void **state)
{
    (void)state;
    static const char *const expected[][3] = {{" first"}, {"x", "y"}, {"z"}};
    struct asking asking;
    char token[LIMIT_PAGE_TOKEN_BYTES + 1] = "";
    Holdfast__V1__ListStockRequest request = HOLDFAST__V1__LIST_STOCK_REQUEST__INIT;
    request.low_stock_only = true;
    request.page_size = 2;
    request.page_token = token;
    asking_begin(&asking);
    stock_everything(asking.ledger);
    set_stock(asking.ledger, 2, BYTES_LITERAL(" first"), 0);
    set_stock(asking.ledger, 3, BYTES_LITERAL("x"), 0);
    set_stock(asking.ledger, 4, BYTES_LITERAL("y"), 0);
    set_stock(asking.ledger, 5, BYTES_LITERAL("z"), 0);
    for (size_t page = 0; page < 3; page++) {
        Holdfast__V1__ListStockResponse *list = list_stock(&asking, &request);
        size_t count = 0;
        for (; expected[page][count] != NULL; count++) {
            assert_true(count < list->n_stocks);
            assert_string_equal(list->stocks[count]->sku, expected[page][count]);
        }
        assert_int_equal(list->n_stocks, count);
        snprintf(token, sizeof token, "%s", list->next_page_token);
        assert_true((token[0] != '\0') == (page < 2));
        holdfast__v1__list_stock_response__free_unpacked(list, NULL);
    }
    asking_end(&asking);
}

static void test_a_sample_of_the_reads_of_existing_skus_is_counted(void **state)
{
    (void)state;
    enum { READS = 64000 };
    /* BatchGetStock with the keys "x" and "none" */
    const struct bytes request = BYTES_LITERAL("\012\003\012\001x\012\006\012\004none");
    const struct query *query = query_of(&holdfast__v1__batch_get_stock_request__descriptor);
    struct hot_skus *hot = hot_skus_new();
    struct asking asking;
    struct error error = {0};
    asking_begin(&asking);
    set_stock(asking.ledger, 1, BYTES_LITERAL("x"), 0);
    for (int i = 0; i < READS; i++) {
        const struct query_state now = {.ledger = asking.ledger,
                                        .hot_reads = hot_skus_sample(hot) ? hot : NULL};
        buffer_clear(&asking.response);
        assert_int_equal(query_run(query, &asking.arena, &asking.replies, &now, request,
                                   &asking.response, &error),
                         QUERY_DONE);
    }
    const struct hot_sku *skus;
    hot_skus_upkeep(hot, HOT_SKUS_WINDOW_MS);
    assert_int_equal(hot_skus_get(hot, &skus), 1);
    assert_string_equal(skus[0].sku, "x");
    assert_in_range(skus[0].orders * HOT_SKUS_SAMPLING, READS * 9 / 10, READS * 11 / 10);
    hot_skus_free(hot);
    asking_end(&asking);
}

/* ---- sums ---- */

/* One unit of the SKU in each warehouse from `first` on. */
static void stock_warehouses(struct ledger *ledger, uint64_t index, uint32_t first, uint32_t count)
{
    struct buffer entry = {0};
    struct error error = {0};
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = 1700000000000};
    ledger_entry_begin(&entry, &header);
    for (uint32_t i = 0; i < count; i++) {
        char request[16];
        snprintf(request, sizeof request, "w-%u", first + i);
        const struct ledger_command command = {.kind = LEDGER_SET_STOCK,
                                               .sku = BYTES_LITERAL("x"),
                                               .warehouse = first + i,
                                               .request_id = bytes_of_string(request),
                                               .quantity = 1};
        ledger_command_encode(&entry, &command);
    }
    ledger_entry_finish(&entry, count);
    assert_true(ledger_apply(ledger, index, buffer_bytes(&entry), NULL, NULL, &error));
    buffer_free(&entry);
}

static enum query_outcome sum_x(struct asking *asking, struct error *error)
{
    const struct query *query = query_of(&holdfast__v1__sum_stock_request__descriptor);
    const struct query_state now = {.ledger = asking->ledger, .applied_index = 9};
    struct query_freshness freshness;
    buffer_clear(&asking->request);
    append_field(&asking->request, BYTES_LITERAL("x"));
    buffer_clear(&asking->response);
    assert_true(
        query_check(query, &asking->arena, buffer_bytes(&asking->request), &freshness, error));
    return query_run(query, &asking->arena, &asking->replies, &now, buffer_bytes(&asking->request),
                     &asking->response, error);
}

/* Half a sum would look like one. */
static void test_a_sum_of_too_much_is_refused(void **state)
{
    (void)state;
    struct asking asking;
    struct error error = {0};
    asking_begin(&asking);
    stock_warehouses(asking.ledger, 1, 1, LIMIT_PAGE_RECORDS);
    assert_int_equal(sum_x(&asking, &error), QUERY_DONE);
    Holdfast__V1__SumStockResponse *response =
        holdfast__v1__sum_stock_response__unpack(NULL, asking.response.len, asking.response.data);
    assert_int_equal(response->sums[0]->on_hand, LIMIT_PAGE_RECORDS);
    assert_int_equal(response->sums[0]->n_places, LIMIT_PAGE_RECORDS);
    holdfast__v1__sum_stock_response__free_unpacked(response, NULL);
    stock_warehouses(asking.ledger, 2, LIMIT_PAGE_RECORDS + 1, 1);
    assert_int_equal(sum_x(&asking, &error), QUERY_REFUSED);
    assert_non_null(strstr(error.text, "too many warehouses"));
    asking_end(&asking);
}

static void test_a_list_of_stocks_that_begin_alike_or_lie_in_one_warehouse(void **state)
{
    (void)state;
    struct asking asking;
    Holdfast__V1__ListStockRequest request = HOLDFAST__V1__LIST_STOCK_REQUEST__INIT;
    asking_begin(&asking);
    stock_warehouses(asking.ledger, 1, 1, 3);
    set_stock(asking.ledger, 2, BYTES_LITERAL("xy"), 5);
    set_stock(asking.ledger, 3, BYTES_LITERAL("y"), 5);
    static const struct {
        char *prefix;
        uint32_t warehouse;
        size_t count;
    } cases[] = {{"", 0, 5}, {"x", 0, 4}, {"x", 1, 2}, {"x", 2, 1}, {"", 1, 3}, {"z", 0, 0}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        request.sku_prefix = cases[i].prefix;
        request.warehouse = cases[i].warehouse;
        Holdfast__V1__ListStockResponse *list = list_stock(&asking, &request);
        assert_int_equal(list->n_stocks, cases[i].count);
        assert_string_equal(list->next_page_token, "");
        holdfast__v1__list_stock_response__free_unpacked(list, NULL);
    }
    asking_end(&asking);
}

/* ---- users ---- */

/* So many, each with all the grants that one can have, and a token. */
static void make_users(struct ledger *ledger, unsigned count)
{
    static char prefix[LIMIT_TEXT_BYTES];
    struct buffer entry = {0};
    struct buffer grants = {0};
    struct error error = {0};
    struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                         .ledger_version = LEDGER_VERSION_FIRST,
                                         .time_ms = 1700000000000};
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    memset(prefix, 'x', sizeof prefix);
    for (unsigned i = 0; i < LIMIT_GRANTS; i++) {
        const struct ledger_grant grant = {.role = LEDGER_ROLE_READ,
                                           .sku_prefix =
                                               bytes_of((const uint8_t *)prefix, sizeof prefix)};
        ledger_grant_write(&grants, &grant);
    }
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, &raise);
    for (unsigned i = 0; i < count; i++) {
        char name[16];
        char hash[TOKEN_HASH_DIGITS + 1];
        snprintf(name, sizeof name, "u%03u", i);
        snprintf(hash, sizeof hash, "%064x", i);
        struct ledger_command command = {.kind = LEDGER_SET_USER,
                                         .request_id = bytes_of_string(name),
                                         .user = bytes_of_string(name),
                                         .grants = {LIMIT_GRANTS, buffer_bytes(&grants)}};
        ledger_command_encode(&entry, &command);
        command = (struct ledger_command){.kind = LEDGER_ADD_TOKEN,
                                          .request_id = bytes_of_string(hash),
                                          .user = bytes_of_string(name),
                                          .token_hash = bytes_of_string(hash)};
        ledger_command_encode(&entry, &command);
    }
    ledger_entry_finish(&entry, 1 + 2 * count);
    assert_true(ledger_apply(ledger, 1, buffer_bytes(&entry), NULL, NULL, &error));
    buffer_free(&entry);
    buffer_free(&grants);
}

/* With 4 kB each, as many as a page may ask for would be more than clients take. */
static void test_a_page_of_users_is_bounded_and_shows_no_hash(void **state)
{
    (void)state;
    enum { USERS = 400 };
    struct asking asking;
    struct error error = {0};
    struct query_freshness freshness;
    char token[LIMIT_PAGE_TOKEN_BYTES + 1] = "";
    Holdfast__V1__ListUsersRequest request = HOLDFAST__V1__LIST_USERS_REQUEST__INIT;
    const struct query *query = query_of(&holdfast__v1__list_users_request__descriptor);
    unsigned seen = 0;
    unsigned pages = 0;
    request.page_size = LIMIT_PAGE_ROWS;
    request.page_token = token;
    asking_begin(&asking);
    make_users(asking.ledger, USERS);
    const struct query_state now = {.ledger = asking.ledger, .applied_index = 1};
    do {
        size_t size = holdfast__v1__list_users_request__get_packed_size(&request);
        buffer_clear(&asking.request);
        buffer_clear(&asking.response);
        asking.request.len =
            holdfast__v1__list_users_request__pack(&request, buffer_reserve(&asking.request, size));
        assert_true(
            query_check(query, &asking.arena, buffer_bytes(&asking.request), &freshness, &error));
        assert_int_equal(query_run(query, &asking.arena, &asking.replies, &now,
                                   buffer_bytes(&asking.request), &asking.response, &error),
                         QUERY_DONE);
        assert_true(asking.response.len < LIMIT_USERS_PAGE_BYTES + 10000);
        Holdfast__V1__ListUsersResponse *list = holdfast__v1__list_users_response__unpack(
            NULL, asking.response.len, asking.response.data);
        for (size_t i = 0; i < list->n_users; i++, seen++) {
            char name[16];
            snprintf(name, sizeof name, "u%03u", seen);
            assert_string_equal(list->users[i]->user, name);
            assert_int_equal(list->users[i]->n_grants, LIMIT_GRANTS);
            assert_string_equal(list->users[i]->tokens[0]->id, "00000000");
            assert_null(list->users[i]->tokens[0]->expires_at);
        }
        snprintf(token, sizeof token, "%s", list->next_page_token);
        holdfast__v1__list_users_response__free_unpacked(list, NULL);
        pages++;
    } while (token[0] != '\0');
    assert_int_equal(seen, USERS);
    assert_int_equal(pages, 2);
    asking_end(&asking);
}

/* ---- how fresh ---- */

/* What each kind of request needs besides; its number for the consistency. */
static const struct {
    const ProtobufCMessageDescriptor *request;
    bool has_text; /* field 1: an id, or a message whose field 1 is one */
    bool is_nested;
    uint8_t consistency;
} kinds[] = {
    {&holdfast__v1__get_stock_request__descriptor, true, false, 3},
    {&holdfast__v1__batch_get_stock_request__descriptor, true, true, 2},
    {&holdfast__v1__check_stock_request__descriptor, true, true, 2},
    {&holdfast__v1__list_stock_request__descriptor, false, false, 3},
    {&holdfast__v1__sum_stock_request__descriptor, true, false, 3},
    {&holdfast__v1__get_order_request__descriptor, true, false, 2},
    {&holdfast__v1__list_history_request__descriptor, true, false, 5},
    {&holdfast__v1__get_transfer_request__descriptor, true, false, 2},
    {&holdfast__v1__list_transfers_request__descriptor, false, false, 3},
    {&holdfast__v1__list_waiting_adjustments_request__descriptor, false, false, 3},
    {&holdfast__v1__get_warehouse_request__descriptor, false, false, 2},
    {&holdfast__v1__list_warehouses_request__descriptor, false, false, 3},
    {&holdfast__v1__get_settings_request__descriptor, false, false, 1},
    {&holdfast__v1__list_users_request__descriptor, false, false, 3},
};

static struct buffer request_of(size_t i, bool stale, uint64_t min_log_index)
{
    struct buffer request = {0};
    struct buffer nested = {0};
    append_field(&nested, BYTES_LITERAL("id"));
    if (kinds[i].request == &holdfast__v1__check_stock_request__descriptor) {
        append_varint(&nested, 3 << 3);
        append_varint(&nested, 1); /* quantity */
    }
    if (kinds[i].has_text) {
        append_field(&request, kinds[i].is_nested ? buffer_bytes(&nested) : BYTES_LITERAL("id"));
    }
    if (stale) {
        append_varint(&request, (uint64_t)kinds[i].consistency << 3);
        append_varint(&request, 1);
    }
    append_varint(&request, 10 << 3);
    append_varint(&request, min_log_index);
    buffer_free(&nested);
    return request;
}

static bool has_age_of_1500_ms(struct bytes response)
{
    /* Field 10: a Duration of 1 s and 500,000,000 ns. */
    static const uint8_t age[] = {0x52, 8, 0x08, 1, 0x10, 0x80, 0xca, 0xb5, 0xee, 1};
    return response.len >= sizeof age &&
           memcmp(response.data + response.len - sizeof age, age, sizeof age) == 0;
}

static void test_every_request_says_how_fresh_and_every_answer_how_old(void **state)
{
    (void)state;
    struct error error = {0};
    struct memory_store *store = memory_store_new();
    struct ledger *ledger = ledger_open(memory_store_interface(store), &error);
    struct arena arena;
    struct arena replies;
    arena_init(&arena, LIMIT_DECODE_BYTES);
    arena_init(&replies, LIMIT_REPLY_ARENA_BYTES);
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        const struct query *query = query_of(kinds[i].request);
        for (unsigned stale = 0; stale < 2; stale++) {
            struct buffer request = request_of(i, stale != 0, UINT64_MAX - i);
            struct query_freshness freshness = {0};
            if (!query_check(query, &arena, buffer_bytes(&request), &freshness, &error)) {
                fail_msg("kind %zu: %s", i, error.text);
            }
            assert_int_equal(freshness.consistency, stale ? READ_STALE : READ_LINEARIZABLE);
            assert_true(freshness.min_index == UINT64_MAX - i);
            const uint64_t age_ms = 1500;
            const struct query_state state_now = {
                .ledger = ledger, .applied_index = 1, .age_ms = stale ? &age_ms : NULL};
            struct buffer response = {0};
            assert_int_equal(query_run(query, &arena, &replies, &state_now, buffer_bytes(&request),
                                       &response, &error),
                             QUERY_DONE);
            assert_true(has_age_of_1500_ms(buffer_bytes(&response)) == (stale != 0));
            buffer_free(&response);
            buffer_free(&request);
        }
    }
    arena_free(&replies);
    arena_free(&arena);
    ledger_close(ledger);
    memory_store_free(store);
}

static void a_read_is_refused_below_its_ledger_version(void **state)
{
    const struct query *query = query_of(&holdfast__v1__search_items_request__descriptor);
    struct asking asking;
    struct error error = {0};
    (void)state;
    asking_begin(&asking);
    const struct query_state now = {.ledger = asking.ledger};
    assert_int_equal(query_run(query, &asking.arena, &asking.replies, &now, bytes_of("", 0),
                               &asking.response, &error),
                     QUERY_REFUSED);
    assert_int_equal(error.kind, ERROR_PRECONDITION);
    assert_non_null(strstr(error.text, "needs ledger version 4, but the cluster is at version 1"));
    asking_end(&asking);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_read_is_refused_below_its_ledger_version),
        cmocka_unit_test(test_a_request_that_takes_all_its_memory_is_answered),
        cmocka_unit_test(test_a_list_of_low_stocks_looks_at_so_many_for_a_page),
        cmocka_unit_test(test_a_sample_of_the_reads_of_existing_skus_is_counted),
        cmocka_unit_test(test_a_sum_of_too_much_is_refused),
        cmocka_unit_test(test_a_list_of_stocks_that_begin_alike_or_lie_in_one_warehouse),
        cmocka_unit_test(test_a_page_of_users_is_bounded_and_shows_no_hash),
        cmocka_unit_test(test_every_request_says_how_fresh_and_every_answer_how_old),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
