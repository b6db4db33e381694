/* tar.c - reads the members of tar archives, see tar.h */
#include "plugins/common/tar.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/array.h"

/* What one member's pax header may take: names of 4,096 bytes, and attributes. */
#define EXTENDED_BYTES_MAX (1u << 20)
#define SMALL_MEMBER_BYTES_MAX (1u << 20)
#define CONTENT_BYTES_MAX ((uint64_t)1 << 60)

/* POSIX.1 ustar: name 0 (100), size 124 (12), checksum 148 (8), kind 156, link 157 (100), magic 257, prefix 345 (155).
 */
#define NAME_BYTES 100
#define PREFIX_BYTES 155

struct tar_reader {
    struct tar_listener listener;
    uint64_t at;   /* bytes read until now */
    uint64_t left; /* of the present member's content, with its padding */
    const char *problem;
    bool is_over;     /* the last member has been */
    int empty_blocks; /* at the end */

    char block[TAR_BLOCK_BYTES]; /* the header that is coming */
    size_t filled;

    char *extended; /* a pax header's two parts, in front of its member; NULL: none */
    size_t extended_bytes, extended_room;
    size_t extended_length; /* of the records alone */
    bool is_extending;      /* they are still coming */

    char name[PREFIX_BYTES + 1 + NAME_BYTES + 1];
    char link[NAME_BYTES + 1];
};

struct tar_reader *tar_reader_new(const struct tar_listener *listener)
{
    struct tar_reader *reader = calloc(1, sizeof *reader);
    if (reader)
        reader->listener = *listener;
    return reader;
}

void tar_reader_free(struct tar_reader *reader)
{
    if (reader)
        free(reader->extended);
    free(reader);
}

static int refuse(struct tar_reader *reader, const char *problem)
{
    reader->problem = problem;
    return 1;
}

/* ---- Numbers and records ---- */

/* Octal digits, then a space, a NUL or the field's end. */
static bool read_octal(const char *field, size_t size, uint64_t *number)
{
    size_t digits = 0;
    for (*number = 0; digits < size && field[digits] >= '0' && field[digits] <= '7'; digits++)
        *number = *number * 8 + (uint64_t)(field[digits] - '0');
    return digits && (digits == size || field[digits] == ' ' || !field[digits]);
}

/* Digits alone; false also for what is beyond any size. */
static bool read_decimal(const char *text, size_t length, uint64_t *number)
{
    *number = 0;
    for (size_t i = 0; i < length; i++) {
        if (text[i] < '0' || text[i] > '9' || *number > CONTENT_BYTES_MAX / 10)
            return false;
        *number = *number * 10 + (uint64_t)(text[i] - '0');
    }
    return length > 0 && *number <= CONTENT_BYTES_MAX;
}

static bool is_checked(const char *block)
{
    uint64_t told, sum = 0;
    for (size_t i = 0; i < TAR_BLOCK_BYTES; i++)
        sum += i >= 148 && i < 156 ? ' ' : (unsigned char)block[i];
    return read_octal(block + 148, 8, &told) && told == sum;
}

struct record {
    const char *key, *value;
    size_t key_bytes, value_bytes;
};

/* "LENGTH KEY=VALUE\n", LENGTH being that of all of it. Returns what is behind it; NULL: it is none. */
static char *read_record(char *at, const char *end, struct record *record)
{
    char *space = memchr(at, ' ', (size_t)(end - at));
    uint64_t length;
    if (!space || !read_decimal(at, (size_t)(space - at), &length) || length > (uint64_t)(end - at))
        return NULL;
    char *next = at + length;
    if (next <= space + 1 || next[-1] != '\n')
        return NULL;
    char *equals = memchr(space + 1, '=', (size_t)(next - space - 1));
    if (!equals || equals == space + 1)
        return NULL;
    *record = (struct record){ .key = space + 1,
                               .key_bytes = (size_t)(equals - space - 1),
                               .value = equals + 1,
                               .value_bytes = (size_t)(next - 1 - equals - 1) };
    next[-1] = '\0'; /* behind the value; the archive's own bytes are kept elsewhere */
    return next;
}

static bool is_key(const struct record *record, const char *key)
{
    return record->key_bytes == strlen(key) && !memcmp(record->key, key, record->key_bytes);
}

/* What the records say in place of the header. */
static int take_records(struct tar_reader *reader, char *records, struct tar_member *member)
{
    static const char holes[] = "GNU.sparse.";
    const char *end = records + reader->extended_length;
    struct record record;
    for (char *at = records; at < end;) {
        at = read_record(at, end, &record);
        if (!at)
            return refuse(reader, "the archive contains a damaged pax header");
        if (record.key_bytes >= strlen(holes) && !memcmp(record.key, holes, strlen(holes)))
            return refuse(reader, "the archive contains a sparse file, which is not supported");
        bool is_name = is_key(&record, "path"), is_link = is_key(&record, "linkpath"),
             is_size = is_key(&record, "size");
        if (!is_name && !is_link && !is_size)
            continue;
        if (!record.value_bytes || memchr(record.value, '\0', record.value_bytes))
            return refuse(reader, "the archive contains a damaged pax header");
        if (is_name)
            member->name = record.value;
        else if (is_link)
            member->link = record.value;
        else if (!read_decimal(record.value, record.value_bytes, &member->bytes))
            return refuse(reader, "the archive contains an entry whose size is not a number");
    }
    return 0;
}

/* ---- Headers ---- */

static void read_names(struct tar_reader *reader)
{
    const char *block = reader->block, *prefix = block + 345;
    snprintf(reader->name, sizeof reader->name, "%.*s%s%.*s", PREFIX_BYTES, prefix, *prefix ? "/" : "", NAME_BYTES,
             block);
    snprintf(reader->link, sizeof reader->link, "%.*s", NAME_BYTES, block + 157);
}

static bool keep(struct tar_reader *reader, const char *bytes, size_t count)
{
    if (!ARRAY_RESERVE(reader->extended, reader->extended_room, reader->extended_bytes + count))
        return false;
    memcpy(reader->extended + reader->extended_bytes, bytes, count);
    reader->extended_bytes += count;
    return true;
}

static uint64_t padded(uint64_t bytes)
{
    return (bytes + TAR_BLOCK_BYTES - 1) / TAR_BLOCK_BYTES * TAR_BLOCK_BYTES;
}

static int begin_extended(struct tar_reader *reader, uint64_t bytes)
{
    if (reader->extended_bytes)
        return refuse(reader, "the archive contains two pax headers for one entry");
    if (!bytes || bytes > EXTENDED_BYTES_MAX)
        return refuse(reader, "the archive contains a pax header that is empty or too long");
    if (!keep(reader, reader->block, TAR_BLOCK_BYTES))
        return refuse(reader, "out of memory");
    reader->extended_length = (size_t)bytes;
    reader->left = padded(bytes);
    reader->is_extending = true;
    return 0;
}

static int send_blocks(struct tar_reader *reader, const char *bytes, size_t count)
{
    return count && reader->listener.on_blocks ? reader->listener.on_blocks(reader->listener.user_data, bytes, count)
                                               : 0;
}

/* Begins the member that this header and the pax header before it describe. */
static int begin_member(struct tar_reader *reader, char kind, uint64_t bytes)
{
    struct tar_member member = { .name = reader->name, .link = "", .kind = (enum tar_kind)kind, .bytes = bytes };
    char *records = NULL;
    read_names(reader);
    if (kind == TAR_HARD_LINK || kind == TAR_SYMBOLIC_LINK)
        member.link = reader->link;
    if (reader->extended_bytes) {
        /* A copy: reading puts ends behind the values, and the blocks are to go on as they came. */
        records = malloc(reader->extended_length + 1);
        if (!records)
            return refuse(reader, "out of memory");
        memcpy(records, reader->extended + TAR_BLOCK_BYTES, reader->extended_length);
    }
    int failed = records ? take_records(reader, records, &member) : 0;
    if (!failed && !*member.name)
        failed = refuse(reader, "the archive contains an entry without a name");
    if (!failed && kind != TAR_FILE && member.bytes)
        failed = refuse(reader, "the archive contains an entry that has content but is not a regular file");
    reader->left = padded(member.bytes);
    member.at = reader->at - TAR_BLOCK_BYTES - reader->extended_bytes;
    member.end = reader->at + reader->left;
    if (!failed)
        failed = reader->listener.on_member(reader->listener.user_data, &member);
    free(records);
    if (!failed)
        failed = send_blocks(reader, reader->extended, reader->extended_bytes);
    reader->extended_bytes = 0;
    return failed ? failed : send_blocks(reader, reader->block, TAR_BLOCK_BYTES);
}

static int take_header(struct tar_reader *reader)
{
    static const char empty[TAR_BLOCK_BYTES] = { 0 };
    const char *block = reader->block;
    uint64_t bytes;
    if (!memcmp(block, empty, sizeof empty)) {
        if (reader->extended_bytes)
            return refuse(reader, "the archive ends right after a pax header");
        reader->is_over = ++reader->empty_blocks == 2;
        return 0;
    }
    if (reader->empty_blocks)
        return refuse(reader, "the archive contains data after an end-of-archive block");
    if (memcmp(block + 257,
               "ustar\0"
               "00",
               8) ||
        !memcmp(block + 508, "tar", 4) || !is_checked(block))
        return refuse(reader, "the data is not a tar archive, or is damaged");
    if (!read_octal(block + 124, 12, &bytes))
        return refuse(reader, "the archive contains an entry whose size is not a number");
    char kind = block[156];
    if (kind == 'x')
        return begin_extended(reader, bytes);
    if (kind < TAR_FILE || kind > TAR_PIPE)
        return refuse(reader, "the archive contains an entry of an unknown type");
    return begin_member(reader, kind, bytes);
}

/* ---- Bytes ---- */

/* Content, or a pax header's records: up to its end. */
static int take_content(struct tar_reader *reader, const char *bytes, size_t count)
{
    reader->left -= count;
    if (!reader->is_extending)
        return send_blocks(reader, bytes, count);
    reader->is_extending = reader->left > 0;
    return keep(reader, bytes, count) ? 0 : refuse(reader, "out of memory");
}

int tar_reader_add(struct tar_reader *reader, const char *bytes, size_t count)
{
    int failed = reader->problem != NULL;
    while (count && !failed && !reader->is_over) {
        uint64_t wanted = reader->left ? reader->left : TAR_BLOCK_BYTES - reader->filled;
        size_t taken = wanted < count ? (size_t)wanted : count;
        reader->at += taken;
        if (reader->left) {
            failed = take_content(reader, bytes, taken);
        } else {
            memcpy(reader->block + reader->filled, bytes, taken);
            reader->filled = (reader->filled + taken) % TAR_BLOCK_BYTES;
            failed = reader->filled ? 0 : take_header(reader);
        }
        bytes += taken;
        count -= taken;
    }
    return failed;
}

bool tar_reader_is_whole(const struct tar_reader *reader)
{
    return reader->is_over && !reader->problem;
}

const char *tar_reader_problem(const struct tar_reader *reader)
{
    return reader->problem;
}

/* ---- The members of a file ---- */

static bool read_at(int file, void *bytes, size_t count, uint64_t offset)
{
    return pread(file, bytes, count, (off_t)offset) == (ssize_t)count;
}

/* Those of pax, and GNU's for long names and links. */
static bool extends_next_header(char kind)
{
    return kind == 'x' || kind == 'L' || kind == 'K';
}

bool tar_next_place(int file, struct tar_place *place)
{
    char header[TAR_BLOCK_BYTES];
    place->at = place->end;
    do {
        if (!read_at(file, header, sizeof header, place->end) || !read_octal(header + 124, 12, &place->bytes))
            return false;
        place->content_at = place->end + TAR_BLOCK_BYTES;
        place->end = place->content_at + padded(place->bytes);
    } while (extends_next_header(header[156]));

    int skipped = strncmp(header, "./", 2) ? 0 : 2;
    snprintf(place->name, sizeof place->name, "%.*s", NAME_BYTES - skipped, header + skipped);
    snprintf(place->link, sizeof place->link, "%.*s", NAME_BYTES, header + 157);
    place->kind = (enum tar_kind)header[156];
    return true;
}

char *tar_read_member(int file, const char *wanted)
{
    for (struct tar_place member = { 0 }; tar_next_place(file, &member);) {
        if (strcmp(member.name, wanted) != 0 || member.bytes > SMALL_MEMBER_BYTES_MAX)
            continue;
        char *text = calloc(1, (size_t)member.bytes + 1);
        if (text && read_at(file, text, (size_t)member.bytes, member.content_at))
            return text;
        free(text);
        return NULL;
    }
    return NULL;
}
