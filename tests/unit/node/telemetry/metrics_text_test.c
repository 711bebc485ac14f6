/* Figures as Prometheus reads them; and calls by how they have ended. */
#include "cmocka_test.h"

#include <stdio.h>

#include "rpc/call_times.h"
#include "services/service.h"

static void assert_text(struct buffer *out, const char *expected)
{
    buffer_append(out, "", 1);
    assert_string_equal((const char *)out->data, expected);
    buffer_free(out);
}

static void samples_have_their_form(void **state)
{
    struct buffer out = {0};
    struct metrics_text text = metrics_text_begin(&out);
    (void)state;
    metric_gauge(&text, "free_bytes", "How much is free.", UINT64_MAX);
    metric_begin(&text, METRIC_COUNTER, "sold_total", "Sold.");
    metric_label(&text, "sku", "a \"b\"\\c\nd \xc3\xa4");
    metric_label(&text, "absent", "");
    metric_label(&text, "place", "1");
    metric_number(&text, 2);
    metric_number(&text, 3);
    metric_begin(&text, METRIC_GAUGE, "off_seconds", "Off.");
    metric_ms(&text, -7);
    metric_ms(&text, 1234567);
    metrics_text_end(&text);
    assert_text(&out, "# HELP free_bytes How much is free.\n# TYPE free_bytes gauge\n"
                      "free_bytes 18446744073709551615\n"
                      "# HELP sold_total Sold.\n# TYPE sold_total counter\n"
                      "sold_total{sku=\"a \\\"b\\\"\\\\c\\nd \xc3\xa4\",place=\"1\"} 2\n"
                      "sold_total 3\n"
                      "# HELP off_seconds Off.\n# TYPE off_seconds gauge\n"
                      "off_seconds -0.007\noff_seconds 1234.567\n");
}

static void labels_have_no_control_bytes(void **state)
{
    static const char *const cases[][2] = {
        {"a\033[2J\r\t\177", "a\\\\x1b[2J\\\\x0d\\\\x09\\\\x7f"},
        {"\xc2\x9b \xe2\x80\xa8", "\\\\xc2\\\\x9b \\\\xe2\\\\x80\\\\xa8"},
        {"\xff\xef\xbf\xbd", "\\\\xff\xef\xbf\xbd"},
        {"a\\x1b", "a\\\\x5cx1b"}, /* must differ from the label of a control byte */
        {"a\\xl\\x1", "a\\\\xl\\\\x1"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char expected[100];
        struct buffer out = {0};
        struct metrics_text text = metrics_text_begin(&out);
        metric_begin(&text, METRIC_GAUGE, "m", "M.");
        buffer_clear(&out);
        metric_label(&text, "sku", cases[i][0]);
        metric_number(&text, 1);
        metrics_text_end(&text);
        snprintf(expected, sizeof expected, "m{sku=\"%s\"} 1\n", cases[i][1]);
        assert_text(&out, expected);
    }
}

static void durations_are_summed_up(void **state)
{
    struct buffer out = {0};
    struct durations durations = {0};
    const uint64_t times_us[] = {0, 1000, 1001, 10000, 10001, 10000000, 10000001};
    struct metrics_text text = metrics_text_begin(&out);
    (void)state;
    for (size_t i = 0; i < sizeof times_us / sizeof times_us[0]; i++) {
        durations_add(&durations, times_us[i]);
    }
    metric_begin(&text, METRIC_HISTOGRAM, "t", "T.");
    metric_label(&text, "a", "b");
    metric_durations(&text, &durations);
    metrics_text_end(&text);
    assert_text(&out, "# HELP t T.\n# TYPE t histogram\n"
                      "t_bucket{a=\"b\",le=\"0.001\"} 2\nt_bucket{a=\"b\",le=\"0.002\"} 3\n"
                      "t_bucket{a=\"b\",le=\"0.005\"} 3\nt_bucket{a=\"b\",le=\"0.01\"} 4\n"
                      "t_bucket{a=\"b\",le=\"0.02\"} 5\nt_bucket{a=\"b\",le=\"0.05\"} 5\n"
                      "t_bucket{a=\"b\",le=\"0.1\"} 5\nt_bucket{a=\"b\",le=\"0.2\"} 5\n"
                      "t_bucket{a=\"b\",le=\"0.5\"} 5\nt_bucket{a=\"b\",le=\"1\"} 5\n"
                      "t_bucket{a=\"b\",le=\"2\"} 5\nt_bucket{a=\"b\",le=\"5\"} 5\n"
                      "t_bucket{a=\"b\",le=\"10\"} 6\nt_bucket{a=\"b\",le=\"+Inf\"} 7\n"
                      "t_sum{a=\"b\"} 20.022003\nt_count{a=\"b\"} 7\n");
}

/* ---- calls ---- */

static size_t method_of(const struct service *service, const char *path)
{
    size_t method = 0;
    while (strcmp(service->methods[method].path, path) != 0) {
        method++;
        assert_true(method < service->method_count);
    }
    return method;
}

static const char *name_verdict(size_t verdict)
{
    return ledger_verdict_name((enum ledger_verdict)verdict);
}

static void calls_stand_under_how_they_ended(void **state)
{
    struct service service = service_new(&(struct service_contexts){0});
    struct call_times *times =
        call_times_new(service.methods, service.method_count, LEDGER_VERDICTS);
    size_t reserve = method_of(&service, "/holdfast.v1.Ledger/Reserve");
    size_t status = method_of(&service, "/holdfast.v1.Cluster/Status");
    const struct {
        struct rpc_call_outcome outcome;
        const char *expected;
    } cases[] = {
        {{NULL, reserve, RPC_OK, BYTES_LITERAL("\x08\x06"), 3}, /* its field 1 is 6 */
         "{method=\"holdfast.v1.Ledger/Reserve\",status=\"OK\",verdict=\"INSUFFICIENT_STOCK\"}"},
        {{NULL, reserve, RPC_OK, BYTES_LITERAL("\x08\x63"), 3}, /* of a later release */
         "{method=\"holdfast.v1.Ledger/Reserve\",status=\"OK\"}"},
        {{NULL, reserve, RPC_UNAVAILABLE, {NULL, 0}, 3},
         "{method=\"holdfast.v1.Ledger/Reserve\",status=\"UNAVAILABLE\"}"},
        {{NULL, status, RPC_OK, BYTES_LITERAL("\x08\x06"), 3}, /* there it is another field */
         "{method=\"holdfast.v1.Cluster/Status\",status=\"OK\"}"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct rpc_call_outcome *outcome = &cases[i].outcome;
        call_times_add(times, outcome,
                       service_verdict(&service.methods[outcome->method], outcome->reply), 5);
    }
    struct buffer out = {0};
    struct metrics_text text = metrics_text_begin(&out);
    call_times_write_metrics(times, name_verdict, &text);
    metrics_text_end(&text);
    buffer_append(&out, "", 1);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char line[200];
        snprintf(line, sizeof line, "_sum%s 0.002000\n", cases[i].expected);
        assert_non_null(strstr((const char *)out.data, line));
    }
    buffer_free(&out);
    call_times_free(times);
    service_free(&service);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(samples_have_their_form),
        cmocka_unit_test(labels_have_no_control_bytes),
        cmocka_unit_test(durations_are_summed_up),
        cmocka_unit_test(calls_stand_under_how_they_ended),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
