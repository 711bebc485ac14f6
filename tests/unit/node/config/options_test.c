/* Options: flags before the environment before the file; everything wrong is named. */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/machine_memory.h"
#include "config/options.h"
#include "config/shared_options.h"

#define MOST_ARGUMENTS 24

static enum options_outcome run(struct node_options *options, struct error *error,
                                const char *const *flags)
{
    char *argv[MOST_ARGUMENTS] = {(char *)(uintptr_t)"holdfastd"};
    int argc = 1;
    for (; flags[argc - 1] != NULL; argc++) {
        argv[argc] = (char *)(uintptr_t)flags[argc - 1];
    }
    error->text[0] = '\0';
    return options_read(options, argc, argv, error);
}

#define RUN(options, error, ...) run((options), (error), (const char *const[]){__VA_ARGS__, NULL})
#define GOOD "--id", "2", "--data", "/d", "--initial-cluster", "1=127.0.0.1:1,2=[::1]:2,3=host-3:3"

static void test_defaults(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, GOOD), OPTIONS_RUN);
    assert_int_equal(options.id, 2);
    assert_string_equal(options.client_address, "127.0.0.1:7070");
    assert_string_equal(options.advertise_client, "127.0.0.1:7070");
    assert_string_equal(options.peer_address, "[::1]:2");
    assert_int_equal(options.member_count, 3);
    assert_string_equal(options.members[2].address, "host-3:3");
    assert_int_equal(options.election_timeout_ms, 300);
    assert_int_equal(options.heartbeat_ms, 75);
    assert_int_equal(options.snapshot_log_entries, 200000);
    assert_int_equal(options.snapshot_log_bytes, 256 << 20);
    assert_int_equal(options.held_log_bytes, 1 << 30);
    assert_int_equal(options.log_segment_bytes, 64 << 20);
    assert_int_equal(options.snapshot_rate_bytes, 64 << 20);
    assert_int_equal(options.disk_reserve_bytes, DISK_RESERVE_BYTES);
    assert_int_equal(options.memory_bytes, machine_default_memory(1));
    options_free(&options);
}

static void test_precedence(void **state)
{
    (void)state;
    char path[] = "/tmp/holdfast-options-XXXXXX";
    int file = mkstemp(path);
    assert_true(file >= 0);
    static const char text[] = "# a node\nid = 1\n data=/from-file  # here\nlog-level = debug\n"
                               "initial-cluster = 1=a:1,2=b:2,3=c:3\nelection-timeout-ms = 400\n";
    assert_int_equal(write(file, text, sizeof text - 1), sizeof text - 1);
    close(file);
    setenv("HOLDFAST_DATA", "/from-environment", 1);
    setenv("HOLDFAST_ELECTION_TIMEOUT_MS", "500", 1);
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, "--config", path, "--election-timeout-ms=600"),
                     OPTIONS_RUN);
    assert_string_equal(options.data, "/from-environment");
    assert_int_equal(options.election_timeout_ms, 600);
    assert_int_equal(options.log_level, LOG_DEBUG);
    assert_int_equal(options.id, 1);
    options_free(&options);
    unsetenv("HOLDFAST_DATA");
    unsetenv("HOLDFAST_ELECTION_TIMEOUT_MS");
    unlink(path);
}

static void refused(const char *words, const char *const *flags)
{
    struct node_options options;
    struct error error;
    assert_int_equal(run(&options, &error, flags), OPTIONS_REFUSED);
    if (strstr(error.text, words) == NULL) {
        fail_msg("'%s' does not say '%s'", error.text, words);
    }
    options_free(&options);
}

#define REFUSED(words, ...) refused((words), (const char *const[]){__VA_ARGS__, NULL})

static void test_refusals(void **state)
{
    (void)state;
    REFUSED("--data is required", "--id", "1");
    REFUSED("--id is required with --initial-cluster", "--data", "/d", "--initial-cluster",
            "1=a:1");
    REFUSED("not a cluster id", "--data", "/d", "--cluster-id", "12ab");
    REFUSED("not a cluster id", "--data", "/d", "--cluster-id", "0000000000000000");
    REFUSED("not a cluster id", "--data", "/d", "--cluster-id", "-000000000000001");
    REFUSED("--peer-address: 0.0.0.0:1 is a wildcard address", "--data", "/d", "--peer-address",
            "0.0.0.0:1");
    REFUSED("unknown option --speed", GOOD, "--speed", "9");
    REFUSED("--heartbeat-ms needs a value", GOOD, "--heartbeat-ms");
    REFUSED("unexpected argument 'x'", GOOD, "x");
    REFUSED("specified more than once", GOOD, "--id", "3");
    REFUSED("'-5' is not a number", GOOD, "--election-timeout-ms", "-5");
    REFUSED("or a duration such as 500ms (allowed: 50 to 60000)", GOOD, "--election-timeout-ms",
            "5 min");
    REFUSED("at most a quarter", GOOD, "--heartbeat-ms", "76");
    REFUSED("'0' is out of range (allowed: 1 to 1000000)", GOOD, "--snapshot-log-entries", "0");
    REFUSED("'65535' is out of range (allowed: 64KiB or more)", GOOD, "--snapshot-log-bytes",
            "65535");
    REFUSED("256MiB", GOOD, "--memory", "255MiB");
    REFUSED("a size such as 64MiB (allowed: 64KiB to 256MiB)", GOOD, "--log-segment-bytes", "1G");
    REFUSED("must be at least --snapshot-log-bytes 268435456", GOOD, "--held-log-bytes", "65536");
    REFUSED("out of range (allowed: 1MiB or more, or 0)", GOOD, "--snapshot-rate", "1048575");
    REFUSED("--disk-reserve: '64MB' is not a number", GOOD, "--disk-reserve", "64MB");
    REFUSED("invalid log level 'loud'", GOOD, "--log-level", "loud");
    REFUSED("--client-address", GOOD, "--client-address", "nowhere");
    REFUSED("--advertise-peer", GOOD, "--advertise-peer", "10.0.0.1:5");
    REFUSED("path is empty", "--id", "1", "--data", "", "--initial-cluster", "1=a:1");
    REFUSED("is not in the list", "--id", "4", "--data", "/d", "--initial-cluster", "1=a:1,2=b:2");
    REFUSED("duplicate id or address", "--id", "1", "--data", "/d", "--initial-cluster",
            "1=a:1,1=b:2");
    REFUSED("duplicate id or address", "--id", "1", "--data", "/d", "--initial-cluster",
            "1=a:1,2=a:1");
    REFUSED("is not ID=HOST:PORT", "--id", "1", "--data", "/d", "--initial-cluster", "1:a:1");
    REFUSED("is not ID=HOST:PORT", "--id", "1", "--data", "/d", "--initial-cluster",
            "1=a:1,,2=b:2");
    REFUSED("is not ID=HOST:PORT", "--id", "1", "--data", "/d", "--initial-cluster", "0=a:1");
    REFUSED("more than", "--id", "1", "--data", "/d", "--initial-cluster",
            "1=a:1,2=a:2,3=a:3,4=a:4,5=a:5,6=a:6,7=a:7,8=a:8,9=a:9,10=a:10");
    REFUSED("cannot read the configuration file", "--config", "/does/not/exist");
    REFUSED("--advertise-client: 0.0.0.0:7070 is a wildcard address", GOOD, "--client-address",
            "0.0.0.0:7070");
    REFUSED("--advertise-client: [::]:7070 is a wildcard address", GOOD, "--advertise-client",
            "[::]:7070");
    REFUSED("node 1: 0.0.0.0:1 is a wildcard address", "--id", "1", "--data", "/d",
            "--initial-cluster", "1=0.0.0.0:1");
}

static void test_what_the_directory_knows_may_be_left_out(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    const char *const bare[] = {"--data", "/d", NULL};
    assert_int_equal(run(&options, &error, bare), OPTIONS_RUN);
    assert_int_equal(options.id, 0);
    assert_int_equal(options.cluster_id, 0);
    assert_int_equal(options.member_count, 0);
    assert_null(options.peer_address);
    assert_null(options.advertise_peer);
    options_free(&options);

    const char *const joins[] = {
        "--data",         "/d",      "--id", "4", "--cluster-id", "00c0ffee00c0ffee",
        "--peer-address", "n4:7071", NULL};
    assert_int_equal(run(&options, &error, joins), OPTIONS_RUN);
    assert_int_equal(options.id, 4);
    assert_true(options.cluster_id == UINT64_C(0xc0ffee00c0ffee));
    assert_string_equal(options.peer_address, "n4:7071");
    assert_string_equal(options.advertise_peer, "n4:7071");
    options_free(&options);

    const char *const behind[] = {
        "--data", "/d", "--peer-address", "0.0.0.0:7071", "--advertise-peer", "n4:7071", NULL};
    assert_int_equal(run(&options, &error, behind), OPTIONS_RUN);
    assert_string_equal(options.peer_address, "0.0.0.0:7071");
    assert_string_equal(options.advertise_peer, "n4:7071");
    options_free(&options);
}

static bool doubted(const char *const *flags)
{
    struct node_options options;
    struct error error;
    assert_int_equal(run(&options, &error, flags), OPTIONS_RUN);
    bool found = options.warnings.count > 0;
    options_free(&options);
    return found;
}

#define DOUBTED(...) doubted((const char *const[]){__VA_ARGS__, NULL})

static void test_an_address_that_leads_others_to_themselves_is_doubted(void **state)
{
    (void)state;
    const char *here = "1=127.0.0.1:1,2=127.0.0.1:2";
    const char *apart = "1=10.0.0.1:1,2=10.0.0.2:1";
    assert_true(DOUBTED("--id", "1", "--data", "/d", "--initial-cluster", apart));
    assert_true(DOUBTED("--id", "1", "--data", "/d", "--initial-cluster", apart,
                        "--advertise-client", "localhost:7070"));
    assert_false(DOUBTED("--id", "1", "--data", "/d", "--initial-cluster", here));
    assert_false(DOUBTED("--id", "1", "--data", "/d", "--initial-cluster", "1=10.0.0.1:1"));
    assert_false(DOUBTED("--id", "1", "--data", "/d", "--initial-cluster", apart,
                         "--client-address", "0.0.0.0:7070", "--advertise-client",
                         "10.0.0.1:7070"));
}

/* Under which names browsers may come: those that the operator has used, too. */
static void test_host_names(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, GOOD), OPTIONS_RUN);
    assert_string_equal(options.host_names, "");
    options_free(&options);
    assert_int_equal(RUN(&options, &error, GOOD, "--host-names", "stock.example, db1 ",
                         "--client-address", "0.0.0.0:7070", "--advertise-client", "n2:7070"),
                     OPTIONS_RUN);
    assert_string_equal(options.host_names, "stock.example,db1,n2");
    options_free(&options);
    assert_int_equal(RUN(&options, &error, GOOD, "--host-names", "shop.example.com.",
                         "--client-address", "0.0.0.0:7070", "--advertise-client",
                         "n2.example.com.:7070"),
                     OPTIONS_RUN);
    assert_string_equal(options.host_names, "shop.example.com,n2.example.com");
    options_free(&options);
    REFUSED("--host-names: 'db1:7070' is not a valid host name", GOOD, "--host-names", "db1:7070");
    REFUSED("is not a valid host name", GOOD, "--host-names", "http://db1");
    REFUSED("is not a valid host name", GOOD, "--host-names", "10.0.0.1");
}

static void test_tls(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, GOOD, "--node-cert", "n.crt"), OPTIONS_RUN);
    assert_int_equal(options.tls, TLS_STEP_OFF); /* whatever else stands ready */
    assert_null(options.node_cert);
    options_free(&options);
#define CERTIFICATE "--node-cert", "n.crt", "--node-key", "n.key"
    assert_int_equal(RUN(&options, &error, GOOD, CERTIFICATE, "--tls", "accept", "--tls-ca", "ca"),
                     OPTIONS_RUN);
    assert_int_equal(options.tls, TLS_STEP_ACCEPT);
    options_free(&options);
    assert_int_equal(RUN(&options, &error, GOOD, CERTIFICATE, "--tls", "Accept", "--tls-ca", "ca",
                         "--access", "ON"),
                     OPTIONS_RUN);
    assert_int_equal(options.tls, TLS_STEP_ACCEPT);
    assert_true(options.access);
    assert_string_equal(options.node_cert, "n.crt");
    assert_string_equal(options.node_key, "n.key");
    assert_false(options.needs_client_certs);
    options_free(&options);
    assert_int_equal(RUN(&options, &error, GOOD, CERTIFICATE, "--tls", "require", "--tls-ca", "ca",
                         "--client-certs", "require"),
                     OPTIONS_RUN);
    assert_int_equal(options.tls, TLS_STEP_REQUIRE);
    assert_string_equal(options.tls_ca, "ca");
    assert_true(options.needs_client_certs);
    struct buffer shared = {0};
    shared_options_print(&options.raw_options, &shared);
    static const char raw_options[] =
        "--tls require --tls-ca FILE --node-cert FILE --node-key FILE "
        "--client-certs require";
    assert_true(bytes_equal(buffer_bytes(&shared), bytes_of_string(raw_options)));
    buffer_free(&shared);
    options_free(&options);
    REFUSED("--tls: 'on' is not one of off, accept, dial, require", GOOD, "--tls", "on");
    REFUSED("--client-certs: 'yes' is not one of none, require", GOOD, "--client-certs", "yes");
    REFUSED("--tls accept requires --node-cert and --node-key", GOOD, "--tls", "accept");
    REFUSED("holdfast cert node", GOOD, "--tls", "dial", "--node-cert", "n.crt", "--tls-ca", "ca");
    REFUSED("--tls accept requires --tls-ca, the CA that issues", GOOD, CERTIFICATE, "--tls",
            "accept");
    REFUSED("--client-certs requires --tls", GOOD, "--client-certs", "require");
#undef CERTIFICATE
}

static void test_snapshots(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, GOOD, "--snapshot-log-entries=7",
                         "--snapshot-log-bytes=65536", "--held-log-bytes=65536",
                         "--log-segment-bytes=131072", "--snapshot-rate=0"),
                     OPTIONS_RUN);
    assert_int_equal(options.snapshot_log_entries, 7);
    assert_int_equal(options.snapshot_log_bytes, 65536);
    assert_int_equal(options.held_log_bytes, 65536);
    assert_int_equal(options.log_segment_bytes, 131072);
    assert_int_equal(options.snapshot_rate_bytes, 0);
    options_free(&options);
}

static void test_values_mean_the_same_everywhere(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    setenv("HOLDFAST_DATA", " '/srv/a #2' ", 1);
    setenv("HOLDFAST_HEARTBEAT_MS", "\"50ms\"", 1);
    assert_int_equal(RUN(&options, &error, "--ID", "\"2\"", "--disk_reserve=64 MiB",
                         "--initial-cluster", "1 = a:1, 2 =b:2 ", "--election-timeout-ms", "1s"),
                     OPTIONS_RUN);
    assert_string_equal(options.data, "/srv/a #2");
    assert_int_equal(options.id, 2);
    assert_int_equal(options.heartbeat_ms, 50);
    assert_int_equal(options.election_timeout_ms, 1000);
    assert_int_equal(options.disk_reserve_bytes, 64 << 20);
    assert_string_equal(options.members[0].address, "a:1");
    assert_string_equal(options.peer_address, "b:2");
    options_free(&options);
    unsetenv("HOLDFAST_DATA");
    unsetenv("HOLDFAST_HEARTBEAT_MS");
    REFUSED("--data: unterminated quote in \"/d", "--data", "\"/d");
    REFUSED("--data: unexpected 'x' after the closing quote", "--data", "'/d' x");
}

#define RESTORE "--restore", "/a", "--data", "/d", "--id", "1", "--peer-address", "h:1", "--until"

static int64_t until_s(const char *text)
{
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, RESTORE, text), OPTIONS_RUN);
    int64_t seconds = options.until_ms / 1000;
    options_free(&options);
    return seconds;
}

static void test_a_restore_time_is_never_guessed(void **state)
{
    (void)state;
    const int64_t midnight_s = 1761436800; /* 2025-10-26T00:00Z */
    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    REFUSED("occurs twice", RESTORE, "2025-10-26 02:30");
    REFUSED("write \"2025-10-26 02:30 +02:00\"", RESTORE, "2025-10-26 02:30");
    REFUSED("does not exist", RESTORE, "2025-03-30 02:30");
    REFUSED("neither a log index nor a time", RESTORE, "2025-02-30 12:00");
    assert_int_equal(until_s("2025-10-26 02:30 +02:00"), midnight_s + 1800);
    assert_int_equal(until_s("2025-10-26T02:30+01:00"), midnight_s + 5400);
    assert_int_equal(until_s("2025-10-26 01:30"), midnight_s - 1800);
    assert_int_equal(until_s("2025-10-26 03:30"), midnight_s + 9000);
    setenv("TZ", "America/NewYork", 1);
    REFUSED("TZ='America/NewYork' is not a known zone", RESTORE, "2025-10-26 12:00");
    assert_int_equal(until_s("2025-10-26T00:00Z"), midnight_s);
    unsetenv("TZ");
}

static void test_help_and_version_come_first(void **state)
{
    (void)state;
    struct node_options options;
    struct error error;
    assert_int_equal(RUN(&options, &error, "--help"), OPTIONS_HELP);
    assert_int_equal(RUN(&options, &error, "--version"), OPTIONS_VERSION);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_defaults),
        cmocka_unit_test(test_precedence),
        cmocka_unit_test(test_refusals),
        cmocka_unit_test(test_what_the_directory_knows_may_be_left_out),
        cmocka_unit_test(test_an_address_that_leads_others_to_themselves_is_doubted),
        cmocka_unit_test(test_host_names),
        cmocka_unit_test(test_tls),
        cmocka_unit_test(test_snapshots),
        cmocka_unit_test(test_values_mean_the_same_everywhere),
        cmocka_unit_test(test_a_restore_time_is_never_guessed),
        cmocka_unit_test(test_help_and_version_come_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
