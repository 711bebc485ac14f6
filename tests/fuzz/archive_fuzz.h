/*
 * archive_fuzz.h - the inputs of the archive's fuzzer. The first byte of an input is its kind.
 */
#ifndef TESTS_FUZZ_ARCHIVE_FUZZ_H
#define TESTS_FUZZ_ARCHIVE_FUZZ_H

enum archive_input {
    ARCHIVE_INPUT_MANIFEST,
    ARCHIVE_INPUT_SEGMENT, /* as stored */
    ARCHIVE_INPUT_ENTRIES, /* of a segment, before compression */
    ARCHIVE_INPUT_LISTING, /* a bucket's reply in XML */
    ARCHIVE_INPUT_KINDS,
};

/* The entries that the name of the fuzzed segment promises. */
enum { FUZZED_FIRST_INDEX = 7, FUZZED_LAST_INDEX = 8, FUZZED_TERM = 2 };

#endif
