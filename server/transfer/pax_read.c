/* pax_read.c - reads a tar archive that may be damaged, see pax.h */
#include <inttypes.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/transfer/pax.h"

#define EXTENSION_BYTES_MAX (1u << 20)
#define NUMBER_MAX ((uint64_t)1 << 60)
#define CHUNK_BYTES (64u << 10)

static int refuse(struct problem *problem, uint64_t at, const char *what)
{
    return FAIL(problem, "the tar archive has %s at byte %" PRIu64, what, at);
}

/* Reads the digits at *text, and moves behind them. */
static bool read_digits(const char **text, const char *end, unsigned base, uint64_t *number)
{
    const char *first = *text;
    for (*number = 0; *text < end && **text >= '0' && **text < (char)('0' + base); ++*text) {
        if (*number > NUMBER_MAX / base)
            return false;
        *number = *number * base + (uint64_t)(**text - '0');
    }
    return *text > first;
}

/* A field without octal digits counts as 0: its value is in a record then. */
static uint64_t read_field(const char *field, size_t bytes)
{
    uint64_t number;
    return read_digits(&field, field + bytes, 8, &number) ? number : 0;
}
#define READ_FIELD(field) read_field(field, sizeof(field))

/* ---- Extended headers ---- */

struct extension {
    struct buffer records, attributes;
    char name[sizeof(struct pax_header)], link[sizeof(struct pax_header)];
    const char *path, *sparse_name, *link_path;
    const char *size, *real_size, *user, *group, *sparse_major;
};

static void extension_clear(struct extension *extension)
{
    buffer_clear(&extension->records);
    buffer_clear(&extension->attributes);
}

/* Where the value of a record belongs; NULL: it is an attribute. */
static const char **place_of(struct extension *extension, const char *record)
{
    const struct {
        const char *key;
        const char **place;
    } known[] = {
        { "path=", &extension->path },
        { "linkpath=", &extension->link_path },
        { "size=", &extension->size },
        { "uid=", &extension->user },
        { "gid=", &extension->group },
        { "GNU.sparse.name=", &extension->sparse_name },
        { "GNU.sparse.realsize=", &extension->real_size },
        { "GNU.sparse.major=", &extension->sparse_major },
    };
    for (size_t i = 0; i < ARRAY_COUNT(known); i++)
        if (text_begins_with(record, known[i].key))
            return known[i].place;
    return NULL;
}

/* Each is "LENGTH KEY=VALUE\n", where the length counts all of it. */
static bool split_records(struct extension *extension)
{
    char *end = extension->records.data + extension->records.length;
    bool has_holes = false;

    for (char *record = extension->records.data; record < end;) {
        const char *key = record;
        uint64_t length;
        if (!read_digits(&key, end, 10, &length) || length > (uint64_t)(end - record))
            return false;
        char *next = record + length;
        if (next <= key + 1 || *key++ != ' ' || next[-1] != '\n')
            return false;

        const char **place = place_of(extension, key);
        bool is_of_holes = text_begins_with(key, "GNU.sparse.");
        if (place) {
            next[-1] = '\0';
            *place = strchr(key, '=') + 1;
        } else if (!is_of_holes) {
            buffer_add_bytes(&extension->attributes, record, (size_t)length);
        }
        has_holes |= is_of_holes;
        record = next;
    }
    return !has_holes || (text_equals(extension->sparse_major, "1") && extension->real_size);
}

static int read_extension(const struct source *source, uint64_t at, uint64_t bytes, struct extension *extension,
                          struct problem *problem)
{
    if (!bytes || bytes > EXTENSION_BYTES_MAX)
        return refuse(problem, at, "an extended header that is empty or too long");

    char *records = buffer_extend(&extension->records, (size_t)bytes);
    if (!records)
        return problem_no_memory(problem);
    if (source_read(source, records, (size_t)bytes, at, problem))
        return problem->status;

    if (!split_records(extension))
        return refuse(problem, at, "an extended header that is damaged or of an unknown kind");
    return extension->attributes.failed ? problem_no_memory(problem) : 0;
}

/* text: NULL leaves the number as it is. */
static bool override(const char *text, uint64_t *number)
{
    return !text || (read_digits(&text, text + strlen(text), 10, number) && !*text);
}

/* ---- Members ---- */

/* The name lies in the extension, whose texts may be changed. */
static const char *trim_name(const char *name)
{
    char *trimmed = (char *)name + (text_begins_with(name, "./") ? 2 : 0);
    size_t length = strlen(trimmed);
    if (length && trimmed[length - 1] == '/')
        trimmed[length - 1] = '\0';
    return trimmed;
}

static void read_names(const struct pax_header *header, struct extension *extension, struct pax_member *member)
{
    snprintf(extension->name, sizeof extension->name, "%.*s%s%.*s", (int)sizeof header->prefix, header->prefix,
             *header->prefix ? "/" : "", (int)sizeof header->name, header->name);
    snprintf(extension->link, sizeof extension->link, "%.*s", (int)sizeof header->link, header->link);

    const char *name = extension->path ? extension->path : extension->name;
    member->name = trim_name(extension->sparse_name ? extension->sparse_name : name);
    member->link = extension->link_path ? extension->link_path : extension->link;
    if (member->kind == PAX_HARD_LINK)
        member->link = trim_name(member->link);
}

static bool describe(const struct pax_header *header, struct extension *extension, struct pax_member *member)
{
    *member = (struct pax_member){
        .kind = header->kind,
        .mode = READ_FIELD(header->mode),
        .user = READ_FIELD(header->user),
        .group = READ_FIELD(header->group),
        .time = READ_FIELD(header->time),
        .attributes = extension->attributes.data,
        .attribute_bytes = extension->attributes.length,
        .stored_bytes = READ_FIELD(header->size),
        .is_sparse = extension->real_size,
    };
    read_names(header, extension, member);
    if (!override(extension->size, &member->stored_bytes) || !override(extension->user, &member->user) ||
        !override(extension->group, &member->group))
        return false;

    member->bytes = member->stored_bytes;
    bool is_known_kind = member->kind >= '0' && member->kind <= '6';
    return override(extension->real_size, &member->bytes) && is_known_kind &&
           (member->kind == PAX_FILE || !member->bytes);
}

/* Leaves the magic empty at the end of the archive. Moves *at behind the header. */
static int read_header(const struct source *source, uint64_t *at, struct pax_header *header, struct problem *problem)
{
    static const struct pax_header end;
    if (source_read(source, header, sizeof *header, *at, problem))
        return problem->status;

    bool is_sound = !memcmp(header->magic, "ustar\00000", sizeof header->magic) &&
                    READ_FIELD(header->checksum) == pax_checksum(*header);
    if (!is_sound && memcmp(header, &end, sizeof end))
        return refuse(problem, *at, "a damaged header");
    *at += sizeof *header;
    return 0;
}

int pax_walk(const struct source *source, pax_visitor *visit, void *context, struct problem *problem)
{
    for (uint64_t at = 0;;) {
        __attribute__((cleanup(extension_clear))) struct extension extension = { 0 };
        struct pax_header header;
        if (read_header(source, &at, &header, problem))
            return problem->status;
        if (!*header.magic)
            return 0;

        if (header.kind == PAX_EXTENSION) {
            uint64_t bytes = READ_FIELD(header.size);
            if (read_extension(source, at, bytes, &extension, problem))
                return problem->status;
            at += bytes + pax_padding(bytes);
            if (read_header(source, &at, &header, problem))
                return problem->status;
        }

        struct pax_member member;
        if (!describe(&header, &extension, &member) || member.stored_bytes > source->bytes - at)
            return refuse(problem, at, "an entry that is damaged or of an unknown kind");
        member.content_at = at;
        if (visit(&member, context, problem))
            return problem->status;
        at += member.stored_bytes + pax_padding(member.stored_bytes);
    }
}

/* ---- Content ---- */

/* source: NULL for zeros. */
static int copy_bytes(const struct source *source, uint64_t at, uint64_t bytes, FILE *output, struct problem *problem)
{
    char chunk[CHUNK_BYTES];
    if (!source)
        memset(chunk, 0, (size_t)MIN(bytes, sizeof chunk));

    for (uint64_t done = 0; done < bytes; done += sizeof chunk) {
        size_t count = (size_t)MIN(bytes - done, sizeof chunk);
        if ((source && source_read(source, chunk, count, at + done, problem)) ||
            output_write(output, chunk, count, problem))
            return problem->status;
    }
    return 0;
}

/* A sparse file begins with its map: the number of its pieces, and the offset and the size of each, one on a line. */
static int read_map_line(const struct source *source, uint64_t *at, uint64_t *number, struct problem *problem)
{
    char line[sizeof "18446744073709551615\n"];
    const char *end = line;
    if (source_read(source, line, sizeof line, *at, problem)) /* at least the archive's end follows */
        return problem->status;
    if (!read_digits(&end, line + sizeof line - 1, 10, number) || *end != '\n')
        return refuse(problem, *at, "a damaged map of a sparse file");

    *at += (uint64_t)(end - line) + 1;
    return 0;
}

static int copy_sparse(const struct source *source, const struct pax_member *member, FILE *output,
                       struct problem *problem)
{
    uint64_t map_at = member->content_at, end = map_at + member->stored_bytes, pieces, offset, bytes;
    if (read_map_line(source, &map_at, &pieces, problem))
        return problem->status;

    uint64_t piece_at = map_at;
    for (uint64_t i = 0; i < 2 * pieces; i++)
        if (read_map_line(source, &piece_at, &offset, problem))
            return problem->status;
    piece_at += pax_padding(piece_at);

    uint64_t done = 0;
    for (uint64_t i = 0; i < pieces; i++) {
        if (read_map_line(source, &map_at, &offset, problem) || read_map_line(source, &map_at, &bytes, problem))
            return problem->status;
        if (offset < done || offset + bytes > member->bytes || piece_at + bytes > end)
            return refuse(problem, map_at, "a damaged map of a sparse file");

        if (copy_bytes(NULL, 0, offset - done, output, problem) || copy_bytes(source, piece_at, bytes, output, problem))
            return problem->status;
        piece_at += bytes;
        done = offset + bytes;
    }
    return copy_bytes(NULL, 0, member->bytes - done, output, problem);
}

int pax_copy_content(const struct source *source, const struct pax_member *member, FILE *output,
                     struct problem *problem)
{
    if (member->is_sparse)
        return copy_sparse(source, member, output, problem);
    return copy_bytes(source, member->content_at, member->bytes, output, problem);
}
