/*
 * test_large_pages.c - large blocks begin where a large page does, and nothing of them is left.
 */
#include "cmocka_test.h"

#include <errno.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "state/chunks.h"
#include "state/large_pages.h"

static bool is_mapped(uint8_t *address)
{
    unsigned char resident;
    uint8_t *page = address - (uintptr_t)address % (uintptr_t)sysconf(_SC_PAGESIZE);
    return mincore(page, 1, &resident) == 0 || errno != ENOMEM;
}

static void test_blocks(void **state)
{
    (void)state;
    const size_t sizes[] = {1, LARGE_PAGE_BYTES - 1, LARGE_PAGE_BYTES, 2 * LARGE_PAGE_BYTES + 1};
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        size_t size = sizes[i];
        uint8_t *block = large_pages_alloc(size);
        assert_int_equal(block[0], 0);
        assert_int_equal(memcmp(block, block + 1, size - 1), 0);
        memset(block, 1, size);
        large_pages_free(block, size);
        if (size >= LARGE_PAGE_BYTES) {
            assert_int_equal((uintptr_t)block % LARGE_PAGE_BYTES, 0);
            assert_false(is_mapped(block));
            assert_false(is_mapped(block + size - 1));
        }
    }
}

static void test_chunks_are_kept_up_to_their_bound(void **state)
{
    (void)state;
    struct chunks chunks = {.are_large = true, .kept_bytes = LARGE_PAGE_BYTES};
    uint8_t *first = chunks_alloc(&chunks, LARGE_PAGE_BYTES / 2);
    uint8_t *second = chunks_alloc(&chunks, LARGE_PAGE_BYTES / 2);
    uint8_t *huge = chunks_alloc(&chunks, 3 * LARGE_PAGE_BYTES);
    memset(huge, 1, 3 * LARGE_PAGE_BYTES);
    chunks_clear(&chunks);
    assert_false(is_mapped(huge));
    assert_false(is_mapped(first));
    assert_ptr_equal(chunks_alloc(&chunks, 1), second);
    chunks_free(&chunks);
    assert_false(is_mapped(second));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_blocks),
        cmocka_unit_test(test_chunks_are_kept_up_to_their_bound),
    };
    return cmocka_run_group_tests_name("large_pages", tests, NULL, NULL);
}
