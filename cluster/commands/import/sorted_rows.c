/*
 * sorted_rows.c - an external merge sort for the rows of a large stock list. See sorted_rows.h.
 *
 * A run is a temporary file of sorted records. One pass merges all runs, and writes two files: the
 * merged records, and the offset of each record. Both files are then mapped into memory.
 */
#include "sorted_rows.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/limits.h"

#define FILE_BUFFER_BYTES (32U << 10)
/* The mapped pages are returned to the page cache after this many accesses. */
#define RELEASE_ACCESSES 65536

/* In a file, a record ends after its key, and is padded for alignment. */
struct record {
    struct stock_row row;
    uint32_t warehouse;
    uint16_t size;
    uint16_t sku_offset; /* in `key` */
    char key[sizeof "4294967295/" + LIMIT_ID_BYTES];
};
#define HEADER_BYTES offsetof(struct record, key)

struct temporary_file {
    FILE *stream;
    char *buffer;
    size_t size;
    void *mapping;
};

struct run {
    struct temporary_file file;
    size_t read_bytes;
    struct record head; /* the next record to merge */
};

struct sorted_rows {
    struct run runs[SORTED_ROWS_RUNS_MAX];
    size_t run_count;
    /* A binary min-heap of the runs that have records left. */
    struct run *heap[SORTED_ROWS_RUNS_MAX];
    size_t heap_count;
    struct temporary_file records;
    struct temporary_file offsets; /* a size_t for each record */
    size_t accesses;
};

/* ---- temporary files ---- */

static const char *temporary_directory(void)
{
    const char *directory = getenv("TMPDIR");
    return directory != NULL && directory[0] != '\0' ? directory : "/var/tmp";
}

static bool fail(const char *action, struct error *error)
{
    error_refuse(error, ERROR_BROKEN,
                 "cannot %s a temporary file in %s: %s; set TMPDIR to a writable directory "
                 "with free space",
                 action, temporary_directory(), strerror(errno));
    return false; /* the static analyzer cannot see that error_refuse returns false */
}

static bool create_file(struct temporary_file *file, struct error *error)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/holdfast-import-XXXXXX", temporary_directory());
    buffer_append(&path, "", 1);
    int fd = mkostemp((char *)path.data, O_CLOEXEC);
    file->stream = fd >= 0 && unlink((char *)path.data) == 0 ? fdopen(fd, "w+") : NULL;
    file->buffer = memory_alloc(FILE_BUFFER_BYTES);
    bool good = (file->stream != NULL &&
                 setvbuf(file->stream, file->buffer, _IOFBF, FILE_BUFFER_BYTES) == 0) ||
                fail("create", error);
    if (fd >= 0 && file->stream == NULL) {
        close(fd);
    }
    buffer_free(&path);
    return good;
}

static bool write_file(struct temporary_file *file, const void *data, size_t size,
                       struct error *error)
{
    file->size += size;
    return fwrite(data, size, 1, file->stream) == 1 || fail("write", error);
}

static bool finish_writing(struct temporary_file *file, struct error *error)
{
    return (fflush(file->stream) == 0 && fseek(file->stream, 0, SEEK_SET) == 0) ||
           fail("write", error);
}

static bool map_file(struct temporary_file *file, struct error *error)
{
    if (!finish_writing(file, error)) {
        return false;
    }
    void *mapping =
        mmap(NULL, file->size, PROT_READ | PROT_WRITE, MAP_SHARED, fileno(file->stream), 0);
    if (mapping == MAP_FAILED) {
        return error_set(
            error, "cannot map %zu MiB of sorted rows: %s; raise ulimit -v, or split the file",
            file->size >> 20, strerror(errno));
    }
    file->mapping = mapping;
    return true;
}

static void close_file(struct temporary_file *file)
{
    if (file->mapping != NULL) {
        munmap(file->mapping, file->size);
    }
    if (file->stream != NULL) {
        fclose(file->stream);
    }
    free(file->buffer);
    *file = (struct temporary_file){.stream = NULL};
}

/* ---- writing runs ---- */

struct sorted_rows *sorted_rows_open(struct error *error)
{
    struct sorted_rows *rows = memory_zalloc(sizeof *rows);
    if (!sorted_rows_next_run(rows, error)) {
        sorted_rows_close(rows);
        return NULL;
    }
    return rows;
}

void sorted_rows_close(struct sorted_rows *rows)
{
    if (rows == NULL) {
        return;
    }
    for (size_t i = 0; i < rows->run_count; i++) {
        close_file(&rows->runs[i].file);
    }
    close_file(&rows->records);
    close_file(&rows->offsets);
    free(rows);
}

bool sorted_rows_next_run(struct sorted_rows *rows, struct error *error)
{
    if (rows->run_count == SORTED_ROWS_RUNS_MAX) {
        return error_refuse(error, ERROR_BROKEN,
                            "the file has too many stock levels to sort; split it");
    }
    return create_file(&rows->runs[rows->run_count++].file, error);
}

bool sorted_rows_append(struct sorted_rows *rows, const char *key, const struct stock_row *row,
                        struct error *error)
{
    const size_t alignment = alignof(struct record);
    size_t key_bytes = strlen(key) + 1;
    hf_stock_key level = stock_keys_parse(key);
    struct record record = {
        .row = *row,
        .warehouse = level.warehouse,
        .size = (uint16_t)((HEADER_BYTES + key_bytes + alignment - 1) / alignment * alignment),
        .sku_offset = (uint16_t)(level.sku - key),
    };
    assert(key_bytes <= sizeof record.key);
    memcpy(record.key, key, key_bytes);
    return write_file(&rows->runs[rows->run_count - 1].file, &record, record.size, error);
}

/* ---- merging ---- */

static hf_stock_key level_of(const struct record *record)
{
    return (hf_stock_key){.sku = record->key + record->sku_offset, .warehouse = record->warehouse};
}

static bool read_head(struct run *run, struct error *error)
{
    struct record *head = &run->head;
    errno = EIO; /* fread does not set errno for a truncated file */
    if (fread(head, HEADER_BYTES, 1, run->file.stream) != 1 || head->size <= HEADER_BYTES ||
        head->size > sizeof *head ||
        fread((char *)head + HEADER_BYTES, head->size - HEADER_BYTES, 1, run->file.stream) != 1) {
        return fail("read", error);
    }
    run->read_bytes += head->size;
    return true;
}

/* For equal keys the earlier run comes first, so duplicates are merged in file order. */
static bool precedes(const struct run *a, const struct run *b)
{
    int order = stock_keys_compare(level_of(&a->head), level_of(&b->head));
    return order != 0 ? order < 0 : a < b;
}

static void sift_down(struct sorted_rows *rows, size_t at)
{
    struct run **heap = rows->heap;
    struct run *run = heap[at];
    for (size_t child = 2 * at + 1; child < rows->heap_count; child = 2 * at + 1) {
        if (child + 1 < rows->heap_count && precedes(heap[child + 1], heap[child])) {
            child++;
        }
        if (precedes(run, heap[child])) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = run;
}

static bool build_heap(struct sorted_rows *rows, struct error *error)
{
    for (size_t i = 0; i < rows->run_count; i++) {
        struct run *run = &rows->runs[i];
        if (!finish_writing(&run->file, error) || !read_head(run, error)) {
            return false;
        }
        rows->heap[rows->heap_count++] = run;
    }
    for (size_t i = rows->heap_count / 2; i > 0; i--) {
        sift_down(rows, i - 1);
    }
    return true;
}

static bool pop_smallest(struct sorted_rows *rows, struct record *smallest, struct error *error)
{
    struct run *run = rows->heap[0];
    memcpy(smallest, &run->head, run->head.size);
    if (run->read_bytes == run->file.size) {
        close_file(&run->file);
        rows->heap[0] = rows->heap[--rows->heap_count];
    } else if (!read_head(run, error)) {
        return false;
    }
    sift_down(rows, 0);
    return true;
}

bool sorted_rows_merge(struct sorted_rows *rows, duplicate_handler handle_duplicate, void *user,
                       struct error *error)
{
    bool good = create_file(&rows->records, error) && create_file(&rows->offsets, error) &&
                build_heap(rows, error);
    while (good && rows->heap_count > 0) {
        struct record first;
        good = pop_smallest(rows, &first, error);
        while (good && rows->heap_count > 0 &&
               stock_keys_compare(level_of(&first), level_of(&rows->heap[0]->head)) == 0) {
            struct record duplicate;
            good = pop_smallest(rows, &duplicate, error);
            handle_duplicate(user, level_of(&first).sku, &first.row, &duplicate.row);
        }
        good = good && write_file(&rows->offsets, &rows->records.size, sizeof(size_t), error) &&
               write_file(&rows->records, &first, first.size, error);
    }
    return good && map_file(&rows->records, error) && map_file(&rows->offsets, error);
}

/* ---- the merged rows ---- */

size_t sorted_rows_count(const struct sorted_rows *rows)
{
    return rows->offsets.size / sizeof(size_t);
}

static struct record *record_at(struct sorted_rows *rows, size_t number)
{
    assert(number < sorted_rows_count(rows));
    if (++rows->accesses % RELEASE_ACCESSES == 0) {
        /* Keeps the resident size small. The mappings are shared, so no change is lost. If madvise
         * fails, the kernel still reclaims the pages when it needs them. */
        (void)madvise(rows->records.mapping, rows->records.size, MADV_DONTNEED);
        (void)madvise(rows->offsets.mapping, rows->offsets.size, MADV_DONTNEED);
    }
    const size_t *offsets = rows->offsets.mapping;
    void *record = (char *)rows->records.mapping + offsets[number];
    return record;
}

struct stock_row *sorted_rows_row(struct sorted_rows *rows, size_t number)
{
    return &record_at(rows, number)->row;
}

const char *sorted_rows_key(struct sorted_rows *rows, size_t number)
{
    return record_at(rows, number)->key;
}

size_t sorted_rows_seek(struct sorted_rows *rows, hf_stock_key key)
{
    size_t low = 0;
    size_t high = sorted_rows_count(rows);
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (stock_keys_compare(level_of(record_at(rows, middle)), key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}
