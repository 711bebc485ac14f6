/*
 * large_pages.h - allocates huge pages for large tables that are accessed at random.
 *
 * With 4 KiB pages, nearly every such access misses the TLB. That doubles its cost, and more than
 * doubles it in a virtual machine. These functions request transparent huge pages. If the kernel
 * has none, they return ordinary memory.
 *
 * Pass the allocation's size to large_pages_free. Running out of memory is handled as in
 * memory_alloc.
 */
#ifndef STORAGE_LARGE_PAGES_H
#define STORAGE_LARGE_PAGES_H

#include <stddef.h>

#define LARGE_PAGE_BYTES ((size_t)2 << 20)

/* Returns zeroed memory. It comes from the heap if `size` is less than a huge page, or under
 * AddressSanitizer. */
void *large_pages_alloc(size_t size);
void large_pages_free(void *memory, size_t size);

#endif
