/* A line as words: what holds them together, in either form, and what is none. */
#include "cmocka_test.h"

#include <stdio.h>
#include <string.h>

#include "cli/words.h"

/* The words with a | after each; or why there are none. */
static void check(const char *line, const char *expected)
{
    struct words words = {0};
    struct error error = {0};
    char room[256];
    char got[256] = "";
    snprintf(room, sizeof room, "%s", line);
    bool good = words_split(&words, room, &error);
    for (int i = 0; good && i < words.count; i++) {
        size_t len = strlen(got);
        snprintf(got + len, sizeof got - len, "%s|", words.items[i]);
    }
    assert_null(words.items[words.count]);
    assert_string_equal(good ? got : error.text, expected);
    words_free(&words);
}

static void a_person_types_words(void **state)
{
    (void)state;
    check("stock set  apple\t10 ", "stock|set|apple|10|");
    check("", "");
    check("'TEA SET'=1 \"TEA SET\"=1 TEA\\ SET=1", "TEA SET=1|TEA SET=1|TEA SET=1|");
    check("'' \"\" a''b", "||ab|");
    check("\"a\\\"b\\c\" 'a\\b' a\\\\", "a\"b\\c|a\\b|a\\|");
    check("$HOME * a#b `x` a;b", "$HOME|*|a#b|`x`|a;b|");
    check("it's", "unterminated quote");
}

static void a_program_writes_a_list(void **state)
{
    (void)state;
    check("[\"stock\", \"set\",\"TEA SET\",\"1\"]", "stock|set|TEA SET|1|");
    check(" [\"\", \"a\\\"b\", \"\\u00fc\"]", "|a\"b|\xc3\xbc|");
    check("[]", "");
    check("[\"a\", 1]", "array element 2 is not a string; quote every element");
    check("[\"a\\u0000b\"]",
          "invalid JSON array: \\u0000 is not allowed without JSON_ALLOW_NUL near '\"a\\u0000b\"'");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_person_types_words),
        cmocka_unit_test(a_program_writes_a_list),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
