/*
 * large_pages.h - memory for tables of megabytes that are read at random places.
 *
 * Purpose: with pages of 4 KiB nearly each such read has to look its page up first, which takes as
 * long again, and longer in a virtual machine. Where the kernel has large pages for whoever asks,
 * this asks; elsewhere it is memory like any other.
 *
 * Ownership: it is given back with its size. Errors: none but that of memory_alloc.
 */
#ifndef STORAGE_LARGE_PAGES_H
#define STORAGE_LARGE_PAGES_H

#include <stddef.h>

#define LARGE_PAGE_BYTES ((size_t)2 << 20)

/* Filled with zeros. Less than a large page, and all under AddressSanitizer, is from the heap. */
void *large_pages_take(size_t size);
void large_pages_free(void *memory, size_t size);

#endif
