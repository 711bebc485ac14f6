#include "tls_fixture.h"

#include <dirent.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

void tls_fixture_open(struct tls_fixture *fixture)
{
    struct error error;
    *fixture = (struct tls_fixture){.directory = "/tmp/holdfast-tls-XXXXXX"};
    assert_non_null(mkdtemp(fixture->directory));
    const struct tls_certificate_spec wish = {
        .holder = TLS_AUTHORITY, .name = "a test's CA", .days = 2};
    if (!tls_issue(&wish, NULL, &fixture->authority, &error)) {
        fail_msg("%s", error.text);
    }
    tls_fixture_write(fixture, "ca.crt", buffer_bytes(&fixture->authority.certificate));
}

const char *tls_fixture_path(const struct tls_fixture *fixture, const char *name)
{
    static char paths[8][512];
    static unsigned next;
    char *path = paths[next++ % 8];
    snprintf(path, sizeof paths[0], "%s/%s", fixture->directory, name);
    return path;
}

void tls_fixture_write(const struct tls_fixture *fixture, const char *name, struct bytes text)
{
    char next[512];
    snprintf(next, sizeof next, "%s/next", fixture->directory);
    FILE *file = fopen(next, "w");
    assert_non_null(file);
    assert_int_equal(fwrite(text.data, 1, text.len, file), text.len);
    assert_int_equal(fclose(file), 0);
    assert_int_equal(rename(next, tls_fixture_path(fixture, name)), 0);
}

static void add(struct tls_fixture *fixture, const char *name,
                const struct tls_certificate_spec *wish)
{
    char file[128];
    struct error error;
    struct tls_pair made = {0};
    if (!tls_issue(wish, &fixture->authority, &made, &error)) {
        fail_msg("%s", error.text);
    }
    snprintf(file, sizeof file, "%s.crt", name);
    tls_fixture_write(fixture, file, buffer_bytes(&made.certificate));
    snprintf(file, sizeof file, "%s.key", name);
    tls_fixture_write(fixture, file, buffer_bytes(&made.key));
    tls_pair_free(&made);
}

void tls_fixture_add(struct tls_fixture *fixture, const char *name, enum tls_holder holder,
                     int days)
{
    static const char *const hosts[] = {"localhost", "127.0.0.1"};
    const struct tls_certificate_spec wish = {
        .holder = holder,
        .name = name,
        .hosts = hosts,
        .host_count = holder == TLS_NODE ? 2 : 0,
        .days = days,
    };
    add(fixture, name, &wish);
}

void tls_fixture_add_for(struct tls_fixture *fixture, const char *name, const char *const *hosts,
                         size_t host_count)
{
    const struct tls_certificate_spec wish = {
        .holder = TLS_NODE, .name = name, .hosts = hosts, .host_count = host_count, .days = 1};
    add(fixture, name, &wish);
}

void tls_fixture_add_unnamed(struct tls_fixture *fixture, const char *name, const char *subject)
{
    const struct tls_certificate_spec wish = {.holder = TLS_NODE, .name = subject, .days = 1};
    add(fixture, name, &wish);
}

void tls_fixture_close(struct tls_fixture *fixture)
{
    DIR *directory = opendir(fixture->directory);
    assert_non_null(directory);
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (entry->d_name[0] != '.') {
            assert_int_equal(unlink(tls_fixture_path(fixture, entry->d_name)), 0);
        }
    }
    closedir(directory);
    assert_int_equal(rmdir(fixture->directory), 0);
    tls_pair_free(&fixture->authority);
}
