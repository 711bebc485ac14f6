/* large_pages.c - anonymous mappings that are aligned to a huge page. */
#include "large_pages.h"

#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/bytes.h"

/* Returns true if a block of this size comes from mmap rather than from the heap. AddressSanitizer
 * checks only heap memory, so nothing is mapped in such a build. */
static bool is_mapped(size_t size)
{
#ifdef __SANITIZE_ADDRESS__
    (void)size;
    return false;
#else
    return size >= LARGE_PAGE_BYTES;
#endif
}

static size_t round_up(size_t size, size_t unit)
{
    return (size + unit - 1) / unit * unit;
}

void *large_pages_alloc(size_t size)
{
    if (!is_mapped(size)) {
        return memory_zalloc(size);
    }
    /* Map one huge page more than needed, and then unmap the excess on both sides of the aligned
     * range. */
    size = round_up(size, (size_t)sysconf(_SC_PAGESIZE));
    uint8_t *mapped = mmap(NULL, size + LARGE_PAGE_BYTES, PROT_READ | PROT_WRITE,
                           MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (mapped == MAP_FAILED) {
        mapped = NULL;
    }
    memory_require(mapped, size);
    size_t before = round_up((uintptr_t)mapped, LARGE_PAGE_BYTES) - (uintptr_t)mapped;
    if (before > 0) {
        munmap(mapped, before);
    }
    munmap(mapped + before + size, LARGE_PAGE_BYTES - before);
    (void)madvise(mapped + before, size, MADV_HUGEPAGE); /* fails harmlessly without huge pages */
    return mapped + before;
}

void large_pages_free(void *memory, size_t size)
{
    if (!is_mapped(size)) {
        free(memory);
    } else {
        munmap(memory, size);
    }
}
