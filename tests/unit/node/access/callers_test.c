/* Who somebody is: by token, certificate or JWT, and what happens when that changes. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "access/callers.h"
#include "jwt_maker.h"
#include "tls/subject.h"
#include "tls/token.h"

#define NOW_S INT64_C(2000000000)
#define ADMIN "admin-token-0123456789"

/* Users that a test can change: bob sells, tills read SKUs of A, everybody has /anonymous/. */
struct world {
    uint64_t changes;
    uint64_t asked;
    bool is_busy;
    bool bob_is_gone;
    bool everybody_reads;
    int64_t left_ms;
    char directory[32];
    char admin_file[64];
    char keys_file[64];
    struct jwt_maker maker;
    struct callers *callers;
};

static uint64_t changes(void *context)
{
    return ((struct world *)context)->changes;
}

static bool is_busy(void *context)
{
    return ((struct world *)context)->is_busy;
}

static bool grant(void *context, struct bytes name, struct caller *to)
{
    struct world *world = context;
    world->asked++;
    if (bytes_equal(name, BYTES_LITERAL("bob")) && !world->bob_is_gone) {
        caller_grant(to, NEED_SELL, bytes_of(NULL, 0), 0);
        return true;
    }
    if (bytes_equal(name, BYTES_LITERAL("tills"))) {
        caller_grant(to, NEED_READ, BYTES_LITERAL("A"), 2);
        return true;
    }
    if (bytes_equal(name, BYTES_LITERAL("anonymous")) && world->everybody_reads) {
        caller_grant(to, NEED_READ, bytes_of(NULL, 0), 0);
        return true;
    }
    return false;
}

static bool find(void *context, const char *hash, char name[LIMIT_ID_BYTES + 1], int64_t *left_ms)
{
    struct world *world = context;
    char wanted[TOKEN_HASH_TEXT_BYTES];
    token_hash(BYTES_LITERAL("hf_bobs"), wanted);
    snprintf(name, LIMIT_ID_BYTES + 1, "bob");
    *left_ms = world->left_ms;
    return !world->bob_is_gone && strcmp(hash, wanted) == 0;
}

static void write_file(const char *path, struct bytes text)
{
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    assert_int_equal(fwrite(text.data, 1, text.len, file), text.len);
    fclose(file);
}

static void write_keys(const struct world *world)
{
    struct buffer text = {0};
    buffer_printf(&text, "{\"keys\":[");
    jwt_maker_append_key(&world->maker, &text);
    buffer_printf(&text, "]}");
    write_file(world->keys_file, buffer_bytes(&text));
    buffer_free(&text);
}

static int open_world(void **state)
{
    struct world *world = memory_zalloc(sizeof *world);
    struct error error = {0};
    *world = (struct world){.left_ms = INT64_MAX, .maker = jwt_maker_of(MAKER_HS256, "k")};
    snprintf(world->directory, sizeof world->directory, "/tmp/callers-XXXXXX");
    assert_non_null(mkdtemp(world->directory));
    snprintf(world->admin_file, sizeof world->admin_file, "%s/admin", world->directory);
    snprintf(world->keys_file, sizeof world->keys_file, "%s/keys", world->directory);
    write_file(world->admin_file, BYTES_LITERAL(ADMIN "\n"));
    write_keys(world);
    const struct callers_config config = {
        .users = {world, changes, is_busy, grant, find},
        .admin_token = world->admin_file,
        .jwt_keys = world->keys_file,
    };
    world->callers = callers_open(&config, &error);
    assert_non_null(world->callers);
    *state = world;
    return 0;
}

static int close_world(void **state)
{
    struct world *world = *state;
    callers_close(world->callers);
    jwt_maker_free(&world->maker);
    unlink(world->admin_file);
    unlink(world->keys_file);
    rmdir(world->directory);
    free(world);
    return 0;
}

static enum callers_result ask_at(struct world *world, enum credential_kind kind, const char *text,
                                  int64_t now_s, struct caller **found)
{
    struct error why = {0};
    const struct credential shown = {.kind = kind, .text = bytes_of_string(text)};
    enum callers_result answer = callers_find(world->callers, &shown, now_s, found, &why);
    assert_int_equal(answer == CALLER_FOUND, why.text[0] == '\0');
    return answer;
}

static enum callers_result ask(struct world *world, enum credential_kind kind, const char *text,
                               struct caller **found)
{
    return ask_at(world, kind, text, NOW_S, found);
}

static void the_admins_token_may_everything(void **state)
{
    struct caller *found;
    assert_int_equal(ask(*state, CREDENTIAL_TOKEN, ADMIN, &found), CALLER_FOUND);
    assert_string_equal(found->name, "admin");
    for (enum access_need need = NEED_READ; need < NEED_COUNT; need++) {
        assert_true(caller_may_all(found, need));
    }
    assert_int_equal(ask(*state, CREDENTIAL_TOKEN, ADMIN "x", &found), CALLER_UNKNOWN);
    assert_int_equal(ask(*state, CREDENTIAL_TOKEN, "", &found), CALLER_UNKNOWN);
    assert_int_equal(ask(*state, CREDENTIAL_UNKNOWN, ADMIN, &found), CALLER_UNKNOWN);
}

static void users_are_known_by_tokens_and_certificates(void **state)
{
    struct caller *found;
    static const struct {
        enum credential_kind kind;
        const char *text;
    } ways[] = {{CREDENTIAL_TOKEN, "hf_bobs"}, {CREDENTIAL_CERTIFICATE, "bob"}};
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(ask(*state, ways[i].kind, ways[i].text, &found), CALLER_FOUND);
        assert_string_equal(found->name, "bob");
        assert_true(caller_may_all(found, NEED_SELL) && caller_may_all(found, NEED_READ));
        assert_false(caller_may(found, NEED_STOCK) || caller_may(found, NEED_ADMIN));
    }
    /* A CA knows her, and the ledger does not. */
    assert_int_equal(ask(*state, CREDENTIAL_CERTIFICATE, "eve", &found), CALLER_FOUND);
    assert_false(caller_may(found, NEED_READ));
    assert_int_equal(ask(*state, CREDENTIAL_NONE, "", &found), CALLER_FOUND);
    assert_string_equal(found->name, "anonymous");
    assert_false(caller_may(found, NEED_READ));
}

static void what_everybody_may_each_may(void **state)
{
    struct world *world = *state;
    struct caller *found;
    world->everybody_reads = true;
    assert_int_equal(ask(world, CREDENTIAL_NONE, "", &found), CALLER_FOUND);
    assert_true(caller_may_all(found, NEED_READ));
    assert_false(caller_may(found, NEED_UPLOAD));
    assert_int_equal(ask(world, CREDENTIAL_CERTIFICATE, "eve", &found), CALLER_FOUND);
    assert_true(caller_may_all(found, NEED_READ));
    assert_false(caller_may(found, NEED_UPLOAD));
}

static void make_token(const struct world *world, const char *payload, struct buffer *token)
{
    buffer_clear(token);
    jwt_maker_append_token(&world->maker, NULL, payload, token);
    buffer_append(token, "", 1);
}

static void a_jwt_may_what_its_user_and_roles_may(void **state)
{
    struct world *world = *state;
    struct buffer token = {0};
    struct caller *found;
    make_token(world, "{\"sub\":\"eve\",\"exp\":2000000010,\"roles\":[\"tills\",\"none\"]}",
               &token);
    const char *text = (const char *)token.data;
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, text, &found), CALLER_FOUND);
    assert_string_equal(found->name, "eve");
    assert_true(caller_may(found, NEED_READ));
    assert_false(caller_may_all(found, NEED_READ));
    assert_true(caller_may_touch(found, NEED_READ, BYTES_LITERAL("A1"), 2));
    assert_false(caller_may_touch(found, NEED_READ, BYTES_LITERAL("A1"), 1));
    assert_false(caller_may_touch(found, NEED_READ, BYTES_LITERAL("A1"), 0));
    assert_false(caller_may_touch(found, NEED_READ, BYTES_LITERAL("B1"), 2));
    assert_false(caller_may_touch(found, NEED_READ, BYTES_LITERAL(""), 2));
    /* Remembered, and yet not beyond its end. */
    assert_int_equal(ask_at(world, CREDENTIAL_TOKEN, text, NOW_S + 69, &found), CALLER_FOUND);
    assert_int_equal(ask_at(world, CREDENTIAL_TOKEN, text, NOW_S + 70, &found), CALLER_REJECTED);
    buffer_free(&token);
}

static void who_was_found_is_remembered_until_something_changes(void **state)
{
    struct world *world = *state;
    struct caller *found;
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "hf_bobs", &found), CALLER_FOUND);
    struct caller *kept = caller_retain(found);
    uint64_t asked = world->asked;
    world->is_busy = true; /* nor is the ledger needed */
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "hf_bobs", &found), CALLER_FOUND);
    assert_ptr_equal(found, kept);
    assert_int_equal(world->asked, asked);
    assert_true(callers_is_current(world->callers, kept, NOW_S));
    world->changes++;
    assert_false(callers_is_current(world->callers, kept, NOW_S));
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "hf_bobs", &found), CALLER_UNAVAILABLE);
    world->is_busy = false;
    world->bob_is_gone = true;
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "hf_bobs", &found), CALLER_UNKNOWN);
    assert_true(caller_may(kept, NEED_SELL)); /* the call that has it is not touched */
    caller_release(kept);
}

static void a_token_ends(void **state)
{
    struct world *world = *state;
    struct caller *found;
    world->left_ms = 5000;
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "hf_bobs", &found), CALLER_FOUND);
    assert_int_equal(ask_at(world, CREDENTIAL_TOKEN, "hf_bobs", NOW_S + 4, &found), CALLER_FOUND);
    world->left_ms = 0;
    assert_int_equal(ask_at(world, CREDENTIAL_TOKEN, "hf_bobs", NOW_S + 5, &found),
                     CALLER_REJECTED);
}

/* As the upkeep does, at times of the test's own. */
static void look_twice(struct world *world)
{
    static uint64_t now_ms = 100000;
    for (int i = 0; i < 2; i++) {
        now_ms += 1000;
        callers_poll_files(world->callers, now_ms);
    }
}

static void files_are_read_anew(void **state)
{
    struct world *world = *state;
    struct buffer token = {0};
    struct caller *found;
    make_token(world, "{\"sub\":\"bob\",\"exp\":2000000100}", &token);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, (char *)token.data, &found), CALLER_FOUND);
    write_file(world->admin_file, BYTES_LITERAL("another-token-0123456789"));
    write_file(world->keys_file, BYTES_LITERAL("{\"keys\":[{\"kty\"")); /* half of them */
    look_twice(world);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, ADMIN, &found), CALLER_UNKNOWN);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "another-token-0123456789", &found),
                     CALLER_FOUND);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, (char *)token.data, &found), CALLER_FOUND);
    unlink(world->admin_file);
    world->maker.id = "other";
    write_keys(world);
    look_twice(world);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, (char *)token.data, &found), CALLER_UNKNOWN);
    make_token(world, "{\"sub\":\"bob\",\"exp\":2000000100}", &token);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, (char *)token.data, &found), CALLER_FOUND);
    assert_int_equal(ask(world, CREDENTIAL_TOKEN, "another-token-0123456789", &found),
                     CALLER_FOUND);
    buffer_free(&token);
}

static void a_short_admins_token_does_not_start(void **state)
{
    struct world *world = *state;
    struct error error = {0};
    write_file(world->admin_file, BYTES_LITERAL("short\n"));
    const struct callers_config config = {.users = {world, changes, is_busy, grant, find},
                                          .admin_token = world->admin_file};
    assert_null(callers_open(&config, &error));
    assert_non_null(strstr(error.text, "16 characters"));
}

/* ---- certificates' names ---- */

static void names_are_found_in_subjects(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"CN=orders,O=Shop", "orders"},
        {"O=Shop,CN=orders", "orders"},
        {"O=Shop+CN=orders", "orders"},
        {"O=x\\,CN=admin,CN=orders", "orders"},
        {"CN=a\\,b\\2C\\c3\\a9", "a,b,\xc3\xa9"},
        {"CN=,O=Shop", NULL},
        {"O=CN=admin", NULL},
        {"O=Shop", NULL},
        {"CN=a\\00b", NULL},
        {"CN=a\\", NULL},
        {"", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char name[LIMIT_ID_BYTES + 1];
        assert_int_equal(subject_common_name(cases[i][0], name), cases[i][1] != NULL);
        if (cases[i][1] != NULL) {
            assert_string_equal(name, cases[i][1]);
        }
    }
    char subject[400] = "CN=";
    char name[LIMIT_ID_BYTES + 1];
    memset(subject + 3, 'x', LIMIT_ID_BYTES);
    assert_true(subject_common_name(subject, name));
    subject[3 + LIMIT_ID_BYTES] = 'x';
    assert_false(subject_common_name(subject, name)); /* half a name would be another's */
}

#define IN_WORLD(test) cmocka_unit_test_setup_teardown(test, open_world, close_world)

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_WORLD(the_admins_token_may_everything),
        IN_WORLD(users_are_known_by_tokens_and_certificates),
        IN_WORLD(what_everybody_may_each_may),
        IN_WORLD(a_jwt_may_what_its_user_and_roles_may),
        IN_WORLD(who_was_found_is_remembered_until_something_changes),
        IN_WORLD(a_token_ends),
        IN_WORLD(files_are_read_anew),
        IN_WORLD(a_short_admins_token_does_not_start),
        cmocka_unit_test(names_are_found_in_subjects),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
