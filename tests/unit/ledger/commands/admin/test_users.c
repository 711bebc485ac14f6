/*
 * test_users.c - who may do what: users, their grants and their tokens.
 */
#include "fixture.h"

#include <stdio.h>

static const struct fixture_case cases[] = {
    {"before version 3 there is no such command", "version 1\n"
                                                  "raise 2 => OK\n"
                                                  "user ann => MALFORMED_COMMAND\n"
                                                  "drop-user ann => MALFORMED_COMMAND\n"
                                                  "token ann 1 => MALFORMED_COMMAND\n"
                                                  "drop-token ann 10000000 => MALFORMED_COMMAND\n"
                                                  "raise 3 => OK\n"
                                                  "user ann => OK\n"},
    {"a user has the grants that were set last", "who ann => nobody\n"
                                                 "user ann grant=sell grant=stock:TEA@2 => OK\n"
                                                 "who ann => ann sell stock:TEA@2\n"
                                                 "user ann grant=read@7 => OK\n"
                                                 "who ann => ann read@7\n"
                                                 "user ann => OK\n"
                                                 "who ann => ann\n"
                                                 "user bob grant=admin => OK\n"
                                                 "count U => 2\n"},
    {"a client that is unaware of channels cannot widen a role",
     "user ann grant=sell/app grant=sell@2 => OK\n"
     "user ann grant=sell grant=sell@2 => LIMIT_EXCEEDED\n"
     "user ann grant=record@2 => LIMIT_EXCEEDED\n"
     "user ann grant=sell@2 grant=read => OK\n"},
    {"a role is widened beyond its channel in two steps",
     "user ann grant=sell/app => OK\n"
     "user ann grant=sell/app grant=sell => OK\n"
     "user ann grant=sell => OK\n"
     "who ann => ann sell\n"},
    {"tokens stay when the grants change, and go with the user",
     "user ann grant=sell => OK\n"
     "token ann 1 => OK\n"
     "token ann 2 ttl=1h => OK\n"
     "user ann grant=read => OK\n"
     "who ann => ann read 10000000 20000000<3600000\n"
     "who token=2 => ann read 10000000 20000000<3600000\n"
     "drop-user ann => OK\n"
     "who ann => nobody\n"
     "who token=1 => nobody\n"
     "who token=2 => nobody\n"
     "count K => 0\n"
     "drop-user ann => USER_NOT_FOUND\n"},
    {"a token is one user's", "user ann => OK\n"
                              "user bob => OK\n"
                              "token ann 12345678aa => OK\n"
                              "token bob 12345678aa => ALREADY_EXISTS\n"
                              "token ann 12345678aa => ALREADY_EXISTS\n"
                              "token ann 12345678bb => ALREADY_EXISTS\n"
                              "token bob 12345678bb => OK\n"
                              "who token=12345678aa => ann 12345678\n"
                              "who token=12345678bb => bob 12345678\n"
                              "drop-token ann 12345678bb => USER_NOT_FOUND\n"
                              "drop-token ann 12345678 => OK\n"
                              "drop-token ann 12345678 => USER_NOT_FOUND\n"
                              "who token=12345678aa => nobody\n"
                              "who token=12345678bb => bob 12345678\n"
                              "token carl 3 => USER_NOT_FOUND\n"
                              "drop-token carl 30000000 => USER_NOT_FOUND\n"},
    {"one that has ended makes room", "user ann => OK\n"
                                      "token ann 1 => OK\n"
                                      "token ann 2 ttl=1h => OK\n"
                                      "token ann 3 => OK\n"
                                      "token ann 4 ttl=2h => OK\n"
                                      "wait 59m\n"
                                      "token ann 5 => LIMIT_EXCEEDED\n"
                                      "wait 1m\n"
                                      "token ann 2 => ALREADY_EXISTS\n"
                                      "count K => 4\n"
                                      "token ann 5 => OK\n"
                                      "who ann => ann 10000000 30000000 40000000<3600000 50000000\n"
                                      "count K => 4\n"
                                      "token ann 6 ttl=3661d => LIMIT_EXCEEDED\n"},
    {"a token lasts for ten years at most", "user ann => OK\n"
                                            "token ann 1 ttl=3661d => LIMIT_EXCEEDED\n"
                                            "token ann 1 ttl=3660d => OK\n"},
    {"a repetition changes nothing", "user ann grant=sell id=r => OK\n"
                                     "user ann grant=read => OK\n"
                                     "user ann grant=sell id=r => OK replayed\n"
                                     "user ann grant=read id=r => IDEMPOTENCY_MISMATCH\n"
                                     "who ann => ann read\n"
                                     "token ann 1 id=s => OK\n"
                                     "token ann 1 id=s => OK replayed\n"
                                     "token ann 2 id=s => IDEMPOTENCY_MISMATCH\n"
                                     "drop-user ann => OK\n"
                                     "token ann 1 id=s => OK replayed\n"
                                     "who token=1 => nobody\n"},
};

/* ---- what nodes learn ---- */

static void they_are_known_when_opened_again(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    assert_int_equal(ledger_users_changed(fixture.ledger), 0);
    fixture_run(&fixture, "user ann grant=sell => OK\ntoken ann 1 => OK\n");
    uint64_t changed = ledger_users_changed(fixture.ledger);
    assert_int_not_equal(changed, 0);
    fixture_run(&fixture, "set A 5 => OK 5/0 v1\nuser ann id=x => OK\n");
    assert_true(ledger_users_changed(fixture.ledger) > changed);
    changed = ledger_users_changed(fixture.ledger);
    fixture_run(&fixture, "drop-user bob => USER_NOT_FOUND\nset A 6 => OK 6/0 v2\n");
    fixture_reopen(&fixture);
    assert_int_equal(ledger_users_changed(fixture.ledger), changed);
    fixture_run(&fixture, "who token=1 => ann 10000000\ndrop-token ann 10000000 => OK\n");
    assert_true(ledger_users_changed(fixture.ledger) > changed);
    fixture_close(&fixture);
}

/* ---- limits ---- */

static void note_verdict(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    *(enum ledger_verdict *)context = result->verdict;
}

static enum ledger_verdict set_limits(struct fixture *fixture, const struct ledger_limit *limits,
                                      uint32_t count)
{
    static unsigned number;
    char id[16];
    struct buffer encoded = {0};
    enum ledger_verdict verdict = LEDGER_VERDICT_UNSPECIFIED;
    snprintf(id, sizeof id, "l%u", ++number);
    for (uint32_t i = 0; i < count; i++) {
        ledger_limit_write(&encoded, &limits[i]);
    }
    struct ledger_command command = {.kind = LEDGER_SET_USER,
                                     .user = TEXT("ann"),
                                     .request_id = bytes_of_string(id),
                                     .limits = {count, buffer_bytes(&encoded)}};
    fixture_apply(fixture, &command, note_verdict, &verdict);
    buffer_free(&encoded);
    return verdict;
}

/* They are the user's until the next SetUser, and tokens come and go beside them. */
static void a_user_has_limits(void **state)
{
    (void)state;
    const struct ledger_limit limits[] = {{.per_second = 100, .burst = 200, .at_once = 5},
                                          {.method = TEXT("Reserve"), .at_once = 1}};
    struct ledger_limit known[LIMIT_CALL_LIMITS];
    struct fixture fixture;
    struct user_record user;
    struct error error;
    bool found;
    fixture_open(&fixture);
    assert_int_equal(set_limits(&fixture, limits, 2), LEDGER_OK);
    fixture_run(&fixture, "token ann 1 => OK\n");
    fixture_reopen(&fixture);
    assert_true(ledger_get_user(fixture.ledger, TEXT("ann"), &user, &found, &error));
    assert_int_equal(user.limits.count, 2);
    assert_true(ledger_limits_read(&user.limits, known));
    assert_int_equal(known[0].burst, 200);
    assert_true(bytes_equal(known[1].method, TEXT("Reserve")));
    fixture_run(&fixture, "user ann grant=read => OK\n");
    assert_true(ledger_get_user(fixture.ledger, TEXT("ann"), &user, &found, &error));
    assert_int_equal(user.limits.count, 0);
    assert_int_equal(user.token_count, 1);
    fixture_close(&fixture);
}

static void limits_have_form(void **state)
{
    (void)state;
    const struct ledger_limit bad[][2] = {
        {{.method = TEXT("Reserve")}},
        {{.burst = 5, .at_once = 1}},
        {{.per_second = LIMIT_CALL_RATE + 1}},
        {{.method = TEXT("a/b"), .per_second = 1}},
    };
    const struct ledger_limit twice[] = {{.per_second = 1}, {.at_once = 1}};
    const struct ledger_limit many[LIMIT_CALL_LIMITS + 1] = {{.per_second = 1}};
    struct fixture fixture;
    fixture_open(&fixture);
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        assert_int_equal(set_limits(&fixture, bad[i], 1), LEDGER_MALFORMED_COMMAND);
    }
    assert_int_equal(set_limits(&fixture, twice, 2), LEDGER_MALFORMED_COMMAND);
    assert_int_equal(set_limits(&fixture, many, LIMIT_CALL_LIMITS + 1), LEDGER_MALFORMED_COMMAND);
    fixture_run(&fixture, "who ann => nobody\n");
    fixture_close(&fixture);
}

/* ---- lists ---- */

struct listing {
    char text[64];
    struct buffer cursor;
    unsigned most;
};

static bool note_user(void *context, const struct user_record *user, struct bytes cursor)
{
    struct listing *listing = context;
    size_t len = strlen(listing->text);
    snprintf(listing->text + len, sizeof listing->text - len, "%.*s ", (int)user->name.len,
             (const char *)user->name.data);
    buffer_clear(&listing->cursor);
    buffer_append_bytes(&listing->cursor, cursor);
    return --listing->most > 0;
}

static void they_are_listed_by_name(void **state)
{
    (void)state;
    struct fixture fixture;
    struct listing listing = {.most = 2};
    struct error error;
    fixture_open(&fixture);
    fixture_run(&fixture, "user bob => OK\nuser bo => OK\nuser ann => OK\n");
    assert_true(ledger_list_users(fixture.ledger, TEXT(""), note_user, &listing, &error));
    assert_string_equal(listing.text, "ann bo ");
    struct buffer from = listing.cursor;
    listing.cursor = (struct buffer){0};
    listing.most = 2;
    assert_true(
        ledger_list_users(fixture.ledger, buffer_bytes(&from), note_user, &listing, &error));
    assert_string_equal(listing.text, "ann bo bob ");
    assert_false(ledger_list_users(fixture.ledger, TEXT("sann"), note_user, &listing, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    assert_false(ledger_list_users(fixture.ledger, TEXT("u"), note_user, &listing, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    buffer_free(&from);
    buffer_free(&listing.cursor);
    fixture_close(&fixture);
}

/* ---- bounds ---- */

static void there_are_ten_thousand_at_most(void **state)
{
    (void)state;
    struct fixture fixture;
    char step[64];
    fixture_open(&fixture);
    for (unsigned i = 0; i < LIMIT_USERS; i++) {
        snprintf(step, sizeof step, "user u%u => OK\n", i);
        fixture_run(&fixture, step);
    }
    fixture_run(&fixture, "user one-more => LIMIT_EXCEEDED\n"
                          "user u0 grant=read => OK\n"
                          "drop-user u1 => OK\n"
                          "user one-more => OK\n"
                          "user two-more => LIMIT_EXCEEDED\n");
    fixture_close(&fixture);
}

/* ---- form ---- */

static struct ledger_grants grants_of(struct buffer *room, const struct ledger_grant *grant,
                                      uint32_t count)
{
    buffer_clear(room);
    for (uint32_t i = 0; i < count; i++) {
        ledger_grant_write(room, grant);
    }
    return (struct ledger_grants){count, buffer_bytes(room)};
}

static void assert_refused(const struct ledger_command *command, const char *message)
{
    struct error error = {0};
    struct ledger_command_form form;
    assert_false(ledger_command_check(command, &form, &error));
    assert_int_equal(form.verdict, LEDGER_MALFORMED_COMMAND);
    if (strstr(error.text, message) == NULL) {
        fail_msg("\"%s\" says nothing of \"%s\"", error.text, message);
    }
}

static void grants_that_say_nothing_clear_are_refused(void **state)
{
    (void)state;
    static const char long_prefix[LIMIT_TEXT_BYTES + 1] = "";
    const struct {
        struct ledger_grant grant;
        const char *message;
    } bad[] = {
        {{.role = 0}, "grants[0]: role is 0"},
        {{.role = 8}, "grants[0]: role is 8"},
        {{.role = LEDGER_ROLE_BACKUP, .warehouse = 1}, "BACKUP role cannot be restricted"},
        {{.role = LEDGER_ROLE_ADMIN, .warehouse = 1}, "omit sku_prefix"},
        {{.role = LEDGER_ROLE_ADMIN, .sku_prefix = TEXT("A")}, "omit sku_prefix"},
        {{.role = LEDGER_ROLE_READ, .sku_prefix = TEXT("\xff")}, "sku_prefix is not UTF-8"},
        {{.role = LEDGER_ROLE_READ, .sku_prefix = {(const uint8_t *)long_prefix, 256}},
         "sku_prefix is longer than 255 bytes"},
    };
    struct buffer room = {0};
    struct error error;
    struct ledger_command command = {
        .kind = LEDGER_SET_USER, .request_id = TEXT("r"), .user = TEXT("ann")};
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        command.grants = grants_of(&room, &bad[i].grant, 1);
        assert_refused(&command, bad[i].message);
    }
    const struct ledger_grant good = {.role = LEDGER_ROLE_SELL, .sku_prefix = TEXT("A")};
    command.grants = grants_of(&room, &good, LIMIT_GRANTS + 1);
    assert_refused(&command, "maximum per user: 16");
    command.grants = grants_of(&room, &good, LIMIT_GRANTS);
    assert_true(ledger_command_check(&command, NULL, &error));
    command.grants.encoded.len--;
    assert_refused(&command, "damaged");
    buffer_free(&room);
}

static void the_backup_role_needs_version_4(void **state)
{
    (void)state;
    struct buffer room = {0};
    struct ledger_command command = {
        .kind = LEDGER_SET_USER, .request_id = TEXT("r"), .user = TEXT("ann")};
    for (enum ledger_role role = LEDGER_ROLE_READ; role <= LEDGER_ROLE_BACKUP; role++) {
        command.grants = grants_of(&room, &(struct ledger_grant){.role = role}, 1);
        ledger_field_set fields = ledger_command_fields(&command, LEDGER_ALL_FIELDS);
        assert_int_equal(ledger_command_since(&command, fields) == 4, role == LEDGER_ROLE_BACKUP);
    }
    buffer_free(&room);
}

static void a_channel_is_stored_and_needs_version_5(void **state)
{
    (void)state;
    const struct ledger_grant grant = {
        .role = LEDGER_ROLE_SELL, .sku_prefix = TEXT("A"), .channel = TEXT("app")};
    struct buffer room = {0};
    struct ledger_grant decoded[LIMIT_GRANTS];
    const struct ledger_grants grants = grants_of(&room, &grant, 2);
    assert_int_equal(ledger_grants_since(&grants), 5);
    assert_true(ledger_grants_read(&grants, decoded));
    assert_int_equal(decoded[1].role, LEDGER_ROLE_SELL);
    assert_true(bytes_equal(decoded[1].sku_prefix, grant.sku_prefix));
    assert_true(bytes_equal(decoded[1].channel, grant.channel));
    buffer_free(&room);
}

static void names_and_hashes_have_a_form(void **state)
{
    (void)state;
#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
    const struct {
        enum ledger_command_kind kind;
        struct bytes hash;
        const char *message; /* NULL: it is good */
    } cases_of[] = {
        {LEDGER_ADD_TOKEN, TEXT(HASH), NULL},
        {LEDGER_ADD_TOKEN, TEXT("01234567"), "SHA-256"},
        {LEDGER_ADD_TOKEN, TEXT(HASH "0"), "SHA-256"},
        {LEDGER_ADD_TOKEN, TEXT(""), "token_hash is empty"},
        {LEDGER_ADD_TOKEN, TEXT("hf_3456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"),
         "SHA-256"},
        {LEDGER_REMOVE_TOKEN, TEXT("01234567"), NULL},
        {LEDGER_REMOVE_TOKEN, TEXT(HASH), NULL},
        {LEDGER_REMOVE_TOKEN, TEXT("0123456"), "the first 8"},
        {LEDGER_REMOVE_TOKEN, TEXT("0123456F"), "the first 8"},
        {LEDGER_REMOVE_TOKEN, TEXT(HASH "0"), "the first 8"},
    };
    struct error error;
    for (size_t i = 0; i < sizeof cases_of / sizeof cases_of[0]; i++) {
        const struct ledger_command command = {.kind = cases_of[i].kind,
                                               .request_id = TEXT("r"),
                                               .user = TEXT("ann"),
                                               .token_hash = cases_of[i].hash};
        if (cases_of[i].message != NULL) {
            assert_refused(&command, cases_of[i].message);
        } else {
            assert_true(ledger_command_check(&command, NULL, &error));
        }
    }
    struct ledger_command nobody = {.kind = LEDGER_SET_USER, .request_id = TEXT("r")};
    assert_refused(&nobody, "user is empty");
    nobody.user = TEXT("\xff");
    assert_refused(&nobody, "user is not UTF-8");
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(they_are_known_when_opened_again),
        cmocka_unit_test(a_user_has_limits),
        cmocka_unit_test(limits_have_form),
        cmocka_unit_test(they_are_listed_by_name),
        cmocka_unit_test(there_are_ten_thousand_at_most),
        cmocka_unit_test(grants_that_say_nothing_clear_are_refused),
        cmocka_unit_test(the_backup_role_needs_version_4),
        cmocka_unit_test(a_channel_is_stored_and_needs_version_5),
        cmocka_unit_test(names_and_hashes_have_a_form),
    };
    return fixture_run_cases("ledger/users", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
