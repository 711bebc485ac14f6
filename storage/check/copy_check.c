/*
 * copy_check.c - verifies the files of a copied state (storage/copy_check.h).
 *
 * The records of RocksDB's MANIFEST hold a sequence of tagged fields. Only the fields that add a
 * table (an .sst file) matter here. Fields have no length prefix, so the parser must know the
 * layout of every other field in order to skip it.
 */
#include "storage/copy_check.h"

#include <stdlib.h>

#include "formats.h"

/* A byte limit that makes check_table verify a whole file in one call. The value exceeds any file
 * size, but does not overflow when it is added to an offset. */
#define WHOLE_FILE_BYTES (UINT64_C(1) << 62)

#define TAG_NEW_TABLE 103u
/* If this bit is set in a tag, the field is a single string that a reader may skip. */
#define TAG_IGNORABLE   8192u
#define TABLE_FIELD_END 1u

struct listed_table {
    uint64_t number;
    uint64_t last_sequence;
};

static int compare_tables(const void *left, const void *right)
{
    uint64_t a = ((const struct listed_table *)left)->number;
    uint64_t b = ((const struct listed_table *)right)->number;
    return (a > b) - (a < b);
}

/* Returns the layout of a field, with 'n' for a number and 's' for a string. Returns NULL if the
 * tag is unknown. */
static const char *layout_of(uint64_t tag)
{
    switch (tag) {
    case 1: /* the comparator */
        return "s";
    case 2:   /* the log's number */
    case 3:   /* the next file number */
    case 4:   /* the last sequence number */
    case 9:   /* the previous log's number */
    case 10:  /* the oldest log to keep */
    case 200: /* the column family */
    case 203: /* the highest column family */
    case 300: /* the rest of an atomic group */
        return "n";
    case 5: /* a compaction cursor */
        return "ns";
    case 6: /* a deleted table */
        return "nn";
    default:
        return (tag & TAG_IGNORABLE) != 0 ? "s" : NULL;
    }
}

/* Skips one value for each letter of `layout`. A number is a varint, and a string is a varint
 * length followed by that many bytes. */
static void skip_values(struct reader *in, const char *layout)
{
    for (; *layout != '\0'; layout++) {
        uint64_t number = rocksdb_read_varint(in);
        if (*layout == 's') {
            read_raw(in, (size_t)number);
        }
    }
}

static struct listed_table read_new_table(struct reader *in)
{
    struct listed_table table;
    skip_values(in, "n"); /* the level */
    table.number = rocksdb_read_varint(in);
    skip_values(in, "nssn"); /* the size, the first and last keys, the first sequence number */
    table.last_sequence = rocksdb_read_varint(in);
    /* Skip the optional fields. Each is a tag and a string, and TABLE_FIELD_END ends the list. */
    while (!in->failed && rocksdb_read_varint(in) != TABLE_FIELD_END) {
        skip_values(in, "s");
    }
    return table;
}

/* Parses the MANIFEST's `fields`, and appends each table that they add to `tables`, sorted by
 * number. Stops at the first unknown field. Tables added after that field are verified by their
 * checksums only. */
static void list_tables(struct bytes fields, struct buffer *tables)
{
    struct reader in = reader_of(fields);
    while (!in.failed && reader_left(&in) > 0) {
        uint64_t tag = rocksdb_read_varint(&in);
        const char *layout = layout_of(tag);
        if (tag == TAG_NEW_TABLE) {
            struct listed_table table = read_new_table(&in);
            if (!in.failed) {
                buffer_append(tables, &table, sizeof table);
            }
        } else if (layout != NULL) {
            skip_values(&in, layout);
        } else {
            break;
        }
    }
    if (tables->len > 0) {
        qsort(tables->data, tables->len / sizeof(struct listed_table), sizeof(struct listed_table),
              compare_tables);
    }
}

static bool check_manifest(struct copy_check *check, struct direct_file *file)
{
    struct buffer fields = {0};
    bool is_sound = read_state_manifest(file, &fields);
    if (is_sound && fields.len > 0) {
        list_tables(buffer_bytes(&fields), &check->tables);
    }
    buffer_free(&fields);
    return is_sound;
}

/* Verifies a table, whose file name begins with its number. If the MANIFEST lists the table, its
 * sequence number is verified too. */
static bool check_listed_table(const struct copy_check *check, struct direct_file *file)
{
    const struct listed_table key = {.number = strtoull(file->path, NULL, 10)};
    const struct listed_table *listed =
        check->tables.len == 0 ? NULL
                               : bsearch(&key, check->tables.data, check->tables.len / sizeof key,
                                         sizeof key, compare_tables);
    struct file_check table = {.has_last_sequence = listed != NULL,
                               .last_sequence = listed != NULL ? listed->last_sequence : 0};
    return check_table(file, &table, WHOLE_FILE_BYTES);
}

bool copy_check_is_manifest(const char *name)
{
    return strncmp(name, "MANIFEST-", strlen("MANIFEST-")) == 0;
}

enum check_result copy_check_file(struct copy_check *check, const struct copied_file *copied,
                                  struct error *error)
{
    struct direct_file file;
    size_t digits = strspn(copied->name, "0123456789");
    bool is_sound = true;
    direct_file_open_copy(&file, copied, error);
    if (copy_check_is_manifest(copied->name)) {
        is_sound = check_manifest(check, &file);
    } else if (digits > 0 && strcmp(copied->name + digits, ".sst") == 0) {
        is_sound = check_listed_table(check, &file);
    }
    direct_file_close(&file);
    return is_sound ? CHECK_SOUND : file.failure;
}

void copy_check_free(struct copy_check *check)
{
    buffer_free(&check->tables);
}
