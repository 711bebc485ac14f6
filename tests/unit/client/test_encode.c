/*
 * test_encode.c - commands as bytes: every field arrives, identities are made once, and
 * what would be lost or can't be sent is refused with a reason.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "codec/encode.h"
#include "holdfast/v1/ledger.pb-c.h"

#define NOW_MS 1700000000123

static const struct encode_defaults DEFAULTS = {.actor = "shop", .now_ms = NOW_MS};
static const hf_line NO_SKU[] = {{NULL, 1, 1}};
static const hf_line LINES[] = {{"A", 1, 2}, {"b\xc3\xa9", 0, 9007199254740991}};

struct fixture {
    struct buffer out;
    struct error error;
    hf_results *results; /* an object, for its arena */
    hf_result result;
};

static int setup(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    fixture->results = object_new(sizeof(hf_results), 0);
    *state = fixture;
    return 0;
}

static int teardown(void **state)
{
    struct fixture *fixture = *state;
    buffer_free(&fixture->out);
    hf_free(fixture->results);
    free(fixture);
    return 0;
}

static bool encode(struct fixture *fixture, const hf_command *command)
{
    buffer_clear(&fixture->out);
    fixture->result = (hf_result){0};
    const struct given_commands given = {.commands = command, .count = 1};
    return encode_commands(&fixture->out, &given, &DEFAULTS, &fixture->result,
                           object_arena(fixture->results), &fixture->error);
}

static bool encode_batch(struct fixture *fixture, const hf_command *commands, size_t count,
                         hf_result *results)
{
    const struct given_commands given = {.commands = commands, .count = count};
    return encode_commands(&fixture->out, &given, &DEFAULTS, results,
                           object_arena(fixture->results), &fixture->error);
}

static const char *path_of(hf_command_kind kind)
{
    const hf_command command = {.kind = kind};
    return encode_commands_path(&(struct given_commands){.commands = &command, .count = 1});
}

static void assert_common(const char *request_id, const Google__Protobuf__Timestamp *requested_at,
                          const char *actor, const char *reason, const char *remark,
                          const char *trace_id)
{
    assert_string_equal(request_id, "request-1");
    assert_int_equal(requested_at->seconds, 1600000000);
    assert_int_equal(requested_at->nanos, 5000000);
    assert_string_equal(actor, "clerk");
    assert_string_equal(reason, "RECEIVE");
    assert_string_equal(remark, "dock 4");
    assert_string_equal(trace_id, "t-1");
}

#define ASSERT_COMMON(message)                                                                     \
    assert_common((message)->request_id, (message)->requested_at, (message)->actor,                \
                  (message)->reason, (message)->remark, (message)->trace_id)

#define COMMON                                                                                     \
    .request_id = "request-1", .requested_at_ms = 1600000000005, .actor = "clerk",                 \
    .reason = "RECEIVE", .remark = "dock 4", .trace_id = "t-1"

static void set_stock_has_every_field(void **state)
{
    struct fixture *fixture = *state;
    hf_command command = {.kind = HF_SET_STOCK,
                          .sku = "A",
                          .warehouse = 7,
                          .quantity = 5,
                          .has_expected_version = true,
                          .expected_version = 0,
                          COMMON};
    assert_true(encode(fixture, &command));
    assert_string_equal(path_of(HF_SET_STOCK), "/holdfast.v1.Ledger/SetStock");
    Holdfast__V1__SetStockRequest *message =
        holdfast__v1__set_stock_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_string_equal(message->sku, "A");
    assert_int_equal(message->warehouse, 7);
    assert_int_equal(message->on_hand, 5);
    assert_int_equal(message->expected_case,
                     HOLDFAST__V1__SET_STOCK_REQUEST__EXPECTED_EXPECTED_VERSION);
    assert_int_equal(message->expected_version, 0); /* must not exist: said, though it is 0 */
    ASSERT_COMMON(message);
    holdfast__v1__set_stock_request__free_unpacked(message, NULL);
    assert_string_equal(fixture->result.request_id, "request-1");
    assert_int_equal(fixture->result.requested_at_ms, 1600000000005);
}

static void adjust_stock_has_every_field(void **state)
{
    struct fixture *fixture = *state;
    hf_command command = {.kind = HF_ADJUST_STOCK, .sku = "A", .quantity = -5, COMMON};
    assert_true(encode(fixture, &command));
    assert_string_equal(path_of(HF_ADJUST_STOCK), "/holdfast.v1.Ledger/AdjustStock");
    Holdfast__V1__AdjustStockRequest *message =
        holdfast__v1__adjust_stock_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_int_equal(message->change, -5);
    assert_int_equal(message->expected_case, HOLDFAST__V1__ADJUST_STOCK_REQUEST__EXPECTED__NOT_SET);
    ASSERT_COMMON(message);
    holdfast__v1__adjust_stock_request__free_unpacked(message, NULL);

    command.has_expected_version = true;
    command.expected_version = UINT64_MAX;
    assert_true(encode(fixture, &command));
    message = holdfast__v1__adjust_stock_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_true(message->expected_version == UINT64_MAX);
    holdfast__v1__adjust_stock_request__free_unpacked(message, NULL);
}

static void reserve_has_every_field(void **state)
{
    struct fixture *fixture = *state;
    hf_command command = {.kind = HF_RESERVE,
                          .order_id = "order-1",
                          .lines = LINES,
                          .line_count = 2,
                          .ttl_ms = 90500,
                          .add_lines = true,
                          COMMON};
    assert_true(encode(fixture, &command));
    assert_string_equal(path_of(HF_RESERVE), "/holdfast.v1.Ledger/Reserve");
    Holdfast__V1__ReserveRequest *message =
        holdfast__v1__reserve_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_string_equal(message->order_id, "order-1");
    assert_int_equal(message->n_lines, 2);
    assert_string_equal(message->lines[0]->sku, "A");
    assert_int_equal(message->lines[0]->warehouse, 1);
    assert_int_equal(message->lines[0]->quantity, 2);
    assert_string_equal(message->lines[1]->sku, "b\xc3\xa9");
    assert_int_equal(message->lines[1]->quantity, 9007199254740991);
    assert_int_equal(message->ttl->seconds, 90);
    assert_int_equal(message->ttl->nanos, 500000000);
    assert_int_equal(message->mode, HOLDFAST__V1__RESERVE_REQUEST__MODE__ADD_LINES);
    ASSERT_COMMON(message);
    holdfast__v1__reserve_request__free_unpacked(message, NULL);
}

static void deduct_and_release_have_every_field(void **state)
{
    struct fixture *fixture = *state;
    hf_command command = {.kind = HF_DEDUCT,
                          .order_id = "order-1",
                          .lines = LINES,
                          .line_count = 1,
                          .final = true,
                          .reacquire = true,
                          COMMON};
    assert_true(encode(fixture, &command));
    assert_string_equal(path_of(HF_DEDUCT), "/holdfast.v1.Ledger/Deduct");
    Holdfast__V1__DeductRequest *deduct =
        holdfast__v1__deduct_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(deduct);
    assert_int_equal(deduct->n_lines, 1);
    assert_true(deduct->final);
    assert_true(deduct->reacquire);
    ASSERT_COMMON(deduct);
    holdfast__v1__deduct_request__free_unpacked(deduct, NULL);

    command.kind = HF_RELEASE;
    command.final = false;
    command.reacquire = false;
    assert_true(encode(fixture, &command));
    assert_string_equal(path_of(HF_RELEASE), "/holdfast.v1.Ledger/Release");
    Holdfast__V1__ReleaseRequest *release =
        holdfast__v1__release_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(release);
    assert_string_equal(release->order_id, "order-1");
    assert_int_equal(release->n_lines, 1);
    ASSERT_COMMON(release);
    holdfast__v1__release_request__free_unpacked(release, NULL);
}

static void absent_fields_get_their_defaults(void **state)
{
    struct fixture *fixture = *state;
    hf_command command = {.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 1};
    assert_true(encode(fixture, &command));
    Holdfast__V1__ReserveRequest *message =
        holdfast__v1__reserve_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_null(message->ttl);
    assert_string_equal(message->actor, "shop"); /* the client's */
    assert_string_equal(message->request_id, fixture->result.request_id);
    assert_false(message->resent);
    assert_string_equal(message->reason, "");
    assert_int_equal(message->requested_at->seconds, NOW_MS / 1000);
    assert_int_equal(message->requested_at->nanos, NOW_MS % 1000 * 1000000);
    holdfast__v1__reserve_request__free_unpacked(message, NULL);
    assert_int_equal(fixture->result.requested_at_ms, NOW_MS);
}

static void an_undated_request_has_no_time(void **state)
{
    struct fixture *fixture = *state;
    const hf_command command = {
        .kind = HF_CANCEL, .order_id = "o", .request_id = "r", .requested_at_ms = HF_UNDATED};
    assert_true(encode(fixture, &command));
    Holdfast__V1__CancelRequest *message =
        holdfast__v1__cancel_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_string_equal(message->request_id, "r");
    assert_null(message->requested_at);
    holdfast__v1__cancel_request__free_unpacked(message, NULL);
    assert_int_equal(fixture->result.requested_at_ms, HF_UNDATED);
}

static void request_ids_are_made_for_every_command(void **state)
{
    struct fixture *fixture = *state;
    static const hf_command commands[] = {
        {.kind = HF_SET_STOCK, .sku = "A"},
        {.kind = HF_ADJUST_STOCK, .sku = "A", .quantity = 1},
        {.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 1},
        {.kind = HF_DEDUCT, .order_id = "o"},
        {.kind = HF_DEDUCT, .order_id = "o", .lines = LINES, .line_count = 1},
        {.kind = HF_RELEASE, .order_id = "o"},
    };
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        assert_true(encode(fixture, &commands[i]));
        const char *first = fixture->result.request_id;
        assert_int_equal(strlen(first), 20);
        assert_int_equal(strspn(first, "0123456789abcdefghjkmnpqrstvwxyz"), 20);
        assert_true(encode(fixture, &commands[i]));
        assert_string_not_equal(fixture->result.request_id, first); /* another command */
    }
}

static void what_is_resent_says_so_at_its_end(void **state)
{
    struct fixture *fixture = *state;
    hf_command command = {.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 1};
    assert_true(encode(fixture, &command));
    encode_resent(&fixture->out);
    Holdfast__V1__ReserveRequest *reserve =
        holdfast__v1__reserve_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(reserve);
    assert_true(reserve->resent);
    assert_int_equal(reserve->n_lines, 1);
    assert_int_equal(reserve->base.n_unknown_fields, 0);
    holdfast__v1__reserve_request__free_unpacked(reserve, NULL);
    const hf_command commands[] = {command, command};
    hf_result results[2] = {{0}};
    buffer_clear(&fixture->out);
    assert_true(encode_batch(fixture, commands, 2, results));
    encode_resent(&fixture->out);
    Holdfast__V1__ExecuteRequest *batch =
        holdfast__v1__execute_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(batch);
    assert_true(batch->resent);
    assert_int_equal(batch->n_commands, 2);
    assert_int_equal(batch->base.n_unknown_fields, 0);
    holdfast__v1__execute_request__free_unpacked(batch, NULL);
}

static void what_would_be_lost_is_refused(void **state)
{
    struct fixture *fixture = *state;
    static const struct {
        hf_command command;
        const char *text;
    } cases[] = {
        {{.kind = 0}, "unknown command kind 0"},
        {{.kind = (hf_command_kind)63}, "unknown command kind 63"},
        {{.kind = HF_SET_STOCK, .quantity = 1}, "SetStock needs sku"},
        {{.kind = HF_SET_STOCK, .sku = "A", .ttl_ms = 1}, "SetStock does not take ttl_ms"},
        {{.kind = HF_SET_STOCK, .sku = "A", .order_id = "o"}, "SetStock does not take order_id"},
        {{.kind = HF_ADJUST_STOCK, .sku = "A"}, "AdjustStock needs quantity"},
        {{.kind = HF_RESERVE, .lines = LINES, .line_count = 1}, "Reserve needs order_id"},
        {{.kind = HF_RESERVE, .order_id = "o"}, "Reserve needs lines"},
        {{.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 1, .final = true},
         "Reserve does not take final"},
        {{.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 1, .quantity = 1},
         "Reserve does not take quantity"},
        {{.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 1, .warehouse = 1},
         "Reserve does not take warehouse"},
        {{.kind = HF_RESERVE, .order_id = "o", .line_count = 1}, "lines is NULL"},
        {{.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = LIMIT_LINES + 1},
         "10001 lines"},
        {{.kind = HF_RESERVE, .order_id = "o", .lines = NO_SKU, .line_count = 1},
         "lines[0].sku is NULL"},
        {{.kind = HF_DEDUCT}, "Deduct needs order_id"},
        {{.kind = HF_DEDUCT, .order_id = "o", .add_lines = true}, "Deduct does not take add_lines"},
        {{.kind = HF_DEDUCT, .order_id = "o", .sku = "A"}, "Deduct does not take sku"},
        {{.kind = HF_RELEASE, .order_id = "o", .reacquire = true},
         "Release does not take reacquire"},
        {{.kind = HF_RELEASE, .order_id = "o", .has_expected_version = true},
         "Release does not take has_expected_version"},
        {{.kind = HF_RELEASE, .order_id = "o", .request_id = ""}, "request_id is empty"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_false(encode(fixture, &cases[i].command));
        if (strstr(fixture->error.text, cases[i].text) == NULL) {
            fail_msg("case %zu: \"%s\", expected \"%s\"", i, fixture->error.text, cases[i].text);
        }
        assert_int_equal(fixture->out.len, 0);
    }
    assert_false(encode(fixture, NULL));
}

static void a_request_beyond_a_message_is_refused(void **state)
{
    struct fixture *fixture = *state;
    char *sku = malloc(LIMIT_MESSAGE_BYTES + 1);
    memset(sku, 'x', LIMIT_MESSAGE_BYTES);
    sku[LIMIT_MESSAGE_BYTES] = '\0';
    hf_command command = {.kind = HF_SET_STOCK, .sku = sku};
    assert_false(encode(fixture, &command));
    assert_non_null(strstr(fixture->error.text, "the maximum is 4194301"));
    sku[LIMIT_MESSAGE_BYTES - 1000] = '\0';
    assert_true(encode(fixture, &command));
    /* As long as can be: there is room for `resent`, and no more. */
    sku[LIMIT_MESSAGE_BYTES - 1000] = 'x';
    size_t len = LIMIT_MESSAGE_BYTES - 1000 + (LIMIT_MESSAGE_BYTES - 3 - fixture->out.len);
    sku[len] = '\0';
    assert_true(encode(fixture, &command));
    encode_resent(&fixture->out);
    assert_int_equal(fixture->out.len, LIMIT_MESSAGE_BYTES);
    sku[len] = 'x';
    sku[len + 1] = '\0';
    assert_false(encode(fixture, &command));
    free(sku);
}

static void a_batch_has_all_commands_in_order(void **state)
{
    struct fixture *fixture = *state;
    const hf_command commands[] = {
        {.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 2},
        {.kind = HF_SET_STOCK, .sku = "A", .quantity = 3},
        {.kind = HF_DEDUCT, .order_id = "o"},
        {.kind = HF_RELEASE, .order_id = "o"},
        {.kind = HF_ADJUST_STOCK, .sku = "A", .quantity = 1, .reason = "RETURN"},
    };
    hf_result results[5] = {{0}};
    assert_true(encode_batch(fixture, commands, 5, results));
    Holdfast__V1__ExecuteRequest *message =
        holdfast__v1__execute_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_int_equal(message->n_commands, 5);
    for (size_t i = 0; i < 5; i++) {
        assert_int_equal(message->commands[i]->command_case, commands[i].kind);
    }
    assert_int_equal(message->commands[0]->reserve->n_lines, 2);
    assert_string_equal(message->commands[1]->set_stock->request_id, results[1].request_id);
    assert_string_equal(message->commands[4]->adjust_stock->request_id, results[4].request_id);
    assert_string_not_equal(results[1].request_id, results[4].request_id);
    assert_string_equal(message->commands[4]->adjust_stock->reason, "RETURN");
    holdfast__v1__execute_request__free_unpacked(message, NULL);
}

/* A program of another release than the library has a struct of another size. */
static void requests_go_by_their_size(void **state)
{
    struct fixture *fixture = *state;
    struct {
        hf_request known;
        int64_t later;
    } newer[2] = {{HF_REQUEST(HF_RETURN_ORDER), 0}, {HF_REQUEST(HF_DEDUCT), 0}};
    newer[0].known.size = newer[1].known.size = sizeof newer[0];
    newer[0].known.command.order_id = newer[1].known.command.order_id = "o";
    newer[0].known.hold_again = "p";
    const struct given_commands given = {.requests = &newer[0].known, .count = 2};
    hf_result results[2] = {{0}};
    struct arena *kept = object_arena(fixture->results);
    assert_true(encode_commands(&fixture->out, &given, &DEFAULTS, results, kept, &fixture->error));
    Holdfast__V1__ExecuteRequest *message =
        holdfast__v1__execute_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_non_null(message);
    assert_string_equal(message->commands[0]->return_order->hold_again, "p");
    assert_string_equal(message->commands[1]->deduct->order_id, "o");
    holdfast__v1__execute_request__free_unpacked(message, NULL);

    newer[1].later = 1;
    buffer_clear(&fixture->out);
    assert_false(encode_commands(&fixture->out, &given, &DEFAULTS, results, kept, &fixture->error));
    assert_non_null(strstr(fixture->error.text, "commands[1]: a field is set that this library"));
    newer[0].known.size = 0;
    assert_false(encode_commands(&fixture->out, &given, &DEFAULTS, results, kept, &fixture->error));
    assert_non_null(strstr(fixture->error.text, "HF_REQUEST"));
}

static Holdfast__V1__SetPolicyRequest *encode_policy(struct fixture *fixture,
                                                     const hf_request *request)
{
    const struct given_commands given = {.requests = request, .count = 1};
    hf_result result = {0};
    buffer_clear(&fixture->out);
    assert_true(encode_commands(&fixture->out, &given, &DEFAULTS, &result,
                                object_arena(fixture->results), &fixture->error));
    return holdfast__v1__set_policy_request__unpack(NULL, fixture->out.len, fixture->out.data);
}

/* A 0 that is named is not the same as nothing. */
static void a_policy_says_what_is_named(void **state)
{
    struct fixture *fixture = *state;
    hf_request request = HF_REQUEST(HF_SET_POLICY);
    request.command.sku = "A";
    request.has_safety_stock = true;
    Holdfast__V1__SetPolicyRequest *policy = encode_policy(fixture, &request);
    assert_int_equal(policy->safety_case, HOLDFAST__V1__SET_POLICY_REQUEST__SAFETY_SAFETY_STOCK);
    assert_int_equal(policy->safety_stock, 0);
    assert_int_equal(policy->low_case, HOLDFAST__V1__SET_POLICY_REQUEST__LOW__NOT_SET);
    assert_int_equal(policy->backorders_case,
                     HOLDFAST__V1__SET_POLICY_REQUEST__BACKORDERS__NOT_SET);
    holdfast__v1__set_policy_request__free_unpacked(policy, NULL);

    request.has_low_stock_threshold = true;
    request.low_stock_threshold = 7;
    request.safety_stock = 3;
    request.has_backorder_limit = true;
    request.backorder_limit = 12;
    policy = encode_policy(fixture, &request);
    assert_int_equal(policy->backorder_limit, 12);
    assert_int_equal(policy->low_stock_threshold, 7);
    assert_int_equal(policy->safety_stock, 3);
    holdfast__v1__set_policy_request__free_unpacked(policy, NULL);
}

static struct bytes encode_request(struct fixture *fixture, const hf_request *request)
{
    const struct given_commands given = {.requests = request, .count = 1};
    hf_result result = {0};
    buffer_clear(&fixture->out);
    assert_true(encode_commands(&fixture->out, &given, &DEFAULTS, &result,
                                object_arena(fixture->results), &fixture->error));
    return buffer_bytes(&fixture->out);
}

/* An empty text clears what is there; none leaves it. */
static void a_warehouse_says_what_is_named(void **state)
{
    hf_request request = HF_REQUEST(HF_PUT_WAREHOUSE);
    request.command.warehouse = 2;
    request.name = "Berlin";
    request.contact = "";
    request.has_enabled = true;
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__PutWarehouseRequest *put =
        holdfast__v1__put_warehouse_request__unpack(NULL, bytes.len, bytes.data);
    assert_int_equal(put->warehouse, 2);
    assert_string_equal(put->name, "Berlin");
    assert_int_equal(put->an_address_case,
                     HOLDFAST__V1__PUT_WAREHOUSE_REQUEST__AN_ADDRESS__NOT_SET);
    assert_int_equal(put->a_contact_case, HOLDFAST__V1__PUT_WAREHOUSE_REQUEST__A_CONTACT_CONTACT);
    assert_string_equal(put->contact, "");
    assert_int_equal(put->whether_enabled_case,
                     HOLDFAST__V1__PUT_WAREHOUSE_REQUEST__WHETHER_ENABLED_ENABLED);
    assert_false(put->enabled);
    holdfast__v1__put_warehouse_request__free_unpacked(put, NULL);
}

/* Each by its name, and a 0 is said, too. */
static void settings_go_by_their_names(void **state)
{
    const hf_setting_value settings[] = {{"history_retention", 0},
                                         {"longest_ttl", 90500},
                                         {"largest_adjustment", 0},
                                         {"reserve_failed_events", 1}};
    hf_request request = HF_REQUEST(HF_CHANGE_SETTINGS);
    request.settings = settings;
    request.setting_count = 4;
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__ChangeSettingsRequest *change =
        holdfast__v1__change_settings_request__unpack(NULL, bytes.len, bytes.data);
    assert_null(change->default_ttl);
    assert_int_equal(change->longest_ttl->seconds, 90);
    assert_int_equal(change->longest_ttl->nanos, 500000000);
    assert_int_equal(change->history_retention->seconds, 0);
    assert_int_equal(change->an_adjustment_case,
                     HOLDFAST__V1__CHANGE_SETTINGS_REQUEST__AN_ADJUSTMENT_LARGEST_ADJUSTMENT);
    assert_int_equal(change->a_line_count_case,
                     HOLDFAST__V1__CHANGE_SETTINGS_REQUEST__A_LINE_COUNT__NOT_SET);
    assert_true(change->reserve_failed_events);
    holdfast__v1__change_settings_request__free_unpacked(change, NULL);
}

static void an_approval_says_what_and_who(void **state)
{
    hf_request request = HF_REQUEST(HF_APPROVE_ADJUSTMENT);
    request.adjustment = 17;
    request.command.actor = "mia";
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__ApproveAdjustmentRequest *approve =
        holdfast__v1__approve_adjustment_request__unpack(NULL, bytes.len, bytes.data);
    assert_int_equal(approve->adjustment, 17);
    assert_string_equal(approve->actor, "mia");
    holdfast__v1__approve_adjustment_request__free_unpacked(approve, NULL);
}

static void a_user_has_grants(void **state)
{
    const hf_grant grants[] = {{HF_GRANT_SELL, NULL, 0}, {HF_GRANT_STOCK, "TEA", 2}};
    hf_request request = HF_REQUEST(HF_SET_USER);
    request.user = "ann";
    request.grants = grants;
    request.grant_channels = (const char *const[]){"app", NULL};
    request.grant_count = 2;
    const hf_call_limit limits[] = {{NULL, 100, 200, 0}, {"Reserve", 0, 0, 5}};
    request.limits = limits;
    request.limit_count = 2;
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__SetUserRequest *set =
        holdfast__v1__set_user_request__unpack(NULL, bytes.len, bytes.data);
    assert_string_equal(set->user, "ann");
    assert_int_equal(set->n_grants, 2);
    assert_int_equal(set->grants[0]->role, HOLDFAST__V1__GRANT__ROLE__SELL);
    assert_string_equal(set->grants[0]->sku_prefix, "");
    assert_int_equal(set->grants[1]->role, HOLDFAST__V1__GRANT__ROLE__STOCK);
    assert_string_equal(set->grants[1]->sku_prefix, "TEA");
    assert_int_equal(set->grants[1]->warehouse, 2);
    assert_string_equal(set->grants[0]->channel, "app");
    assert_string_equal(set->grants[1]->channel, "");
    assert_int_equal(set->n_limits, 2);
    assert_int_equal(set->limits[0]->burst, 200);
    assert_string_equal(set->limits[1]->method, "Reserve");
    assert_int_equal(set->limits[1]->at_once, 5);
    holdfast__v1__set_user_request__free_unpacked(set, NULL);
}

static void a_token_is_sent_by_its_hash(void **state)
{
    hf_request request = HF_REQUEST(HF_ADD_TOKEN);
    request.user = "ann";
    request.token_hash = "9f86d081";
    request.command.ttl_ms = 90000;
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__AddTokenRequest *add =
        holdfast__v1__add_token_request__unpack(NULL, bytes.len, bytes.data);
    assert_string_equal(add->user, "ann");
    assert_string_equal(add->token_hash, "9f86d081");
    assert_int_equal(add->ttl->seconds, 90);
    holdfast__v1__add_token_request__free_unpacked(add, NULL);
}

static void a_transfer_says_where_to(void **state)
{
    hf_request request = HF_REQUEST(HF_TRANSFER);
    request.command.lines = LINES;
    request.command.line_count = 2;
    request.to_warehouse = 9;
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__TransferRequest *transfer =
        holdfast__v1__transfer_request__unpack(NULL, bytes.len, bytes.data);
    assert_int_equal(transfer->to_warehouse, 9);
    assert_int_equal(transfer->n_lines, 2);
    holdfast__v1__transfer_request__free_unpacked(transfer, NULL);

    request.command.kind = HF_SHIP_TRANSFER;
    request.transfer_id = "t";
    request.from_outside = true;
    request.expected_at_ms = 5000;
    bytes = encode_request(*state, &request);
    Holdfast__V1__ShipTransferRequest *ship =
        holdfast__v1__ship_transfer_request__unpack(NULL, bytes.len, bytes.data);
    assert_string_equal(ship->transfer_id, "t");
    assert_int_equal(ship->to_warehouse, 9);
    assert_true(ship->from_outside);
    assert_int_equal(ship->expected_at->seconds, 5);
    holdfast__v1__ship_transfer_request__free_unpacked(ship, NULL);
}

static void a_count_says_what_was_there_and_when(void **state)
{
    struct fixture *fixture = *state;
    static const hf_line counted[] = {{"A", 0, 0}, {"B", 0, 7}};
    hf_request request = HF_REQUEST(HF_SUBMIT_COUNT);
    request.count_id = "c";
    request.command.lines = counted;
    request.command.line_count = 2;
    request.counted_at_ms = 5000;
    request.add = true;
    struct bytes bytes = encode_request(*state, &request);
    Holdfast__V1__SubmitCountRequest *submit =
        holdfast__v1__submit_count_request__unpack(NULL, bytes.len, bytes.data);
    assert_string_equal(submit->count_id, "c");
    assert_int_equal(submit->n_lines, 2);
    assert_int_equal(submit->lines[0]->quantity, 0);
    assert_int_equal(submit->lines[1]->quantity, 7);
    assert_int_equal(submit->counted_at->seconds, 5);
    assert_true(submit->add);
    holdfast__v1__submit_count_request__free_unpacked(submit, NULL);

    request = (hf_request)HF_REQUEST(HF_SET_STOCK);
    request.command.sku = "A";
    request.force = true;
    bytes = encode_request(*state, &request);
    Holdfast__V1__SetStockRequest *set =
        holdfast__v1__set_stock_request__unpack(NULL, bytes.len, bytes.data);
    assert_true(set->force);
    holdfast__v1__set_stock_request__free_unpacked(set, NULL);

    request = (hf_request)HF_REQUEST(HF_POST_COUNT);
    const struct given_commands given = {.requests = &request, .count = 1};
    assert_false(encode_check_commands(&given, &fixture->error));
    assert_string_equal(fixture->error.text, "PostCount needs count_id");
}

static void a_batch_is_refused_whole(void **state)
{
    struct fixture *fixture = *state;
    hf_command commands[3] = {
        {.kind = HF_DEDUCT, .order_id = "o"},
        {.kind = HF_DEDUCT},
        {.kind = HF_DEDUCT, .order_id = "o"},
    };
    hf_result results[3] = {{0}};
    assert_false(encode_batch(fixture, commands, 3, results));
    assert_string_equal(fixture->error.text, "commands[1]: Deduct needs order_id");

    hf_line *lines = calloc(LIMIT_LINES, sizeof(*lines));
    for (size_t i = 0; i < LIMIT_LINES; i++) {
        lines[i] = (hf_line){"A", 1, 1};
    }
    commands[1] = (hf_command){
        .kind = HF_RESERVE, .order_id = "o", .lines = lines, .line_count = LIMIT_LINES};
    assert_true(encode_batch(fixture, commands, 3, results));
    commands[2] =
        (hf_command){.kind = HF_RESERVE, .order_id = "p", .lines = lines, .line_count = 1};
    assert_false(encode_batch(fixture, commands, 3, results));
    assert_non_null(strstr(fixture->error.text, "10001 lines in total"));
    free(lines);
}

static void a_complete_import_has_every_field(void **state)
{
    hf_request request = HF_REQUEST(HF_COMPLETE_IMPORT);
    request.import_id = "feed-1";
    request.command.warehouse = 2;
    request.sku_prefix = "TEA";
    request.as_of_ms = 1600000000005;
    struct bytes encoded = encode_request(*state, &request);
    assert_string_equal(path_of(HF_COMPLETE_IMPORT), "/holdfast.v1.Ledger/CompleteImport");
    Holdfast__V1__CompleteImportRequest *message =
        holdfast__v1__complete_import_request__unpack(NULL, encoded.len, encoded.data);
    assert_non_null(message);
    assert_string_equal(message->import_id, "feed-1");
    assert_int_equal(message->warehouse, 2);
    assert_string_equal(message->sku_prefix, "TEA");
    assert_int_equal(message->as_of->seconds, 1600000000);
    holdfast__v1__complete_import_request__free_unpacked(message, NULL);
}

static void an_order_has_its_terms(void **state)
{
    const hf_line line = {"TEA", 0, 1};
    const hf_purchase_limit limits[] = {{"ann", 2, 1600000000005, NULL}, {"bob", 3, 0, "TEA"}};
    hf_request request = HF_REQUEST(HF_RESERVE);
    request.command.order_id = "o";
    request.command.lines = &line;
    request.command.line_count = 1;
    request.channel = "app";
    request.purchase_limits = limits;
    request.purchase_limits_count = 2;
    request.fill = HF_V1_FILL_UNITS;
    request.pool = "eu";
    request.near = "52,13";
    request.metadata = "{}";
    struct bytes encoded = encode_request(*state, &request);
    Holdfast__V1__ReserveRequest *message =
        holdfast__v1__reserve_request__unpack(NULL, encoded.len, encoded.data);
    assert_non_null(message);
    assert_string_equal(message->channel, "app");
    assert_int_equal(message->fill, HOLDFAST__V1__FILL__FILL_UNITS);
    assert_string_equal(message->pool, "eu");
    assert_string_equal(message->near, "52,13");
    assert_string_equal(message->metadata, "{}");
    assert_int_equal(message->n_purchase_limits, 2);
    assert_string_equal(message->purchase_limits[0]->key, "ann");
    assert_int_equal(message->purchase_limits[0]->maximum, 2);
    assert_int_equal(message->purchase_limits[0]->until->seconds, 1600000000);
    assert_null(message->purchase_limits[1]->until);
    assert_string_equal(message->purchase_limits[1]->sku, "TEA");
    holdfast__v1__reserve_request__free_unpacked(message, NULL);
}

static void a_receipt_has_its_lots(void **state)
{
    const hf_named_lot lots[] = {{"L1", 2, "TEA", 3, "2020-09-13", 1600000000000}, {.lot = "L2"}};
    hf_request request = HF_REQUEST(HF_ADJUST_STOCK);
    const struct given_commands given = {.requests = &request, .count = 1};
    struct error error;
    request.command.sku = "TEA";
    request.command.quantity = 5;
    request.command.reason = "RECEIVE";
    request.lots_count = 2;
    assert_false(encode_check_commands(&given, &error));
    request.lots = lots;
    struct bytes encoded = encode_request(*state, &request);
    Holdfast__V1__AdjustStockRequest *message =
        holdfast__v1__adjust_stock_request__unpack(NULL, encoded.len, encoded.data);
    assert_non_null(message);
    assert_int_equal(message->n_lots, 2);
    assert_int_equal(message->lots[0]->quantity, 2);
    assert_string_equal(message->lots[0]->sku, "TEA");
    assert_int_equal(message->lots[0]->warehouse, 3);
    assert_string_equal(message->lots[0]->expires, "2020-09-13");
    assert_int_equal(message->lots[0]->expires_at->seconds, 1600000000);
    assert_string_equal(message->lots[1]->lot, "L2");
    assert_null(message->lots[1]->expires_at);
    holdfast__v1__adjust_stock_request__free_unpacked(message, NULL);
}

static void a_pool_has_its_warehouses(void **state)
{
    const uint32_t warehouses[] = {3, 0};
    hf_request request = HF_REQUEST(HF_PUT_POOL);
    const struct given_commands given = {.requests = &request, .count = 1};
    struct error error;
    request.pool = "eu";
    assert_false(encode_check_commands(&given, &error));
    assert_string_equal(error.text, "PutPool needs warehouses");
    request.warehouses_count = 2;
    assert_false(encode_check_commands(&given, &error));
    assert_string_equal(error.text, "warehouses is NULL");
    request.warehouses = warehouses;
    struct bytes encoded = encode_request(*state, &request);
    Holdfast__V1__PutPoolRequest *message =
        holdfast__v1__put_pool_request__unpack(NULL, encoded.len, encoded.data);
    assert_non_null(message);
    assert_int_equal(message->n_warehouses, 2);
    assert_memory_equal(message->warehouses, warehouses, sizeof warehouses);
    holdfast__v1__put_pool_request__free_unpacked(message, NULL);

    request.near = "52,13"; /* a field in the upper half of the field set */
    assert_false(encode_check_commands(&given, &error));
    assert_string_equal(error.text, "PutPool does not take near");
}

static void a_dry_run_has_its_cursor(void **state)
{
    hf_request request = HF_REQUEST(HF_UNDO_IMPORT);
    request.import_id = "feed-1";
    request.dry_run = true;
    request.command.sku = "TEA";
    request.command.warehouse = 2;
    struct bytes encoded = encode_request(*state, &request);
    Holdfast__V1__UndoImportRequest *message =
        holdfast__v1__undo_import_request__unpack(NULL, encoded.len, encoded.data);
    assert_non_null(message);
    assert_true(message->dry_run);
    assert_string_equal(message->sku, "TEA");
    assert_int_equal(message->warehouse, 2);
    holdfast__v1__undo_import_request__free_unpacked(message, NULL);

    /* In a program whose hf_request ends before dry_run, those bytes are not part of it. */
    request.size = offsetof(hf_request, orders_until_ms);
    encoded = encode_request(*state, &request);
    message = holdfast__v1__undo_import_request__unpack(NULL, encoded.len, encoded.data);
    assert_non_null(message);
    assert_false(message->dry_run);
    holdfast__v1__undo_import_request__free_unpacked(message, NULL);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(set_stock_has_every_field),
        TEST(adjust_stock_has_every_field),
        TEST(reserve_has_every_field),
        TEST(deduct_and_release_have_every_field),
        TEST(absent_fields_get_their_defaults),
        TEST(an_undated_request_has_no_time),
        TEST(request_ids_are_made_for_every_command),
        TEST(what_is_resent_says_so_at_its_end),
        TEST(what_would_be_lost_is_refused),
        TEST(a_request_beyond_a_message_is_refused),
        TEST(a_batch_has_all_commands_in_order),
        TEST(requests_go_by_their_size),
        TEST(a_policy_says_what_is_named),
        TEST(a_warehouse_says_what_is_named),
        TEST(settings_go_by_their_names),
        TEST(an_approval_says_what_and_who),
        TEST(a_user_has_grants),
        TEST(a_token_is_sent_by_its_hash),
        TEST(a_transfer_says_where_to),
        TEST(a_count_says_what_was_there_and_when),
        TEST(a_batch_is_refused_whole),
        TEST(a_complete_import_has_every_field),
        TEST(an_order_has_its_terms),
        TEST(a_receipt_has_its_lots),
        TEST(a_pool_has_its_warehouses),
        TEST(a_dry_run_has_its_cursor),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
