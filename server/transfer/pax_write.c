/* pax_write.c - writes a tar archive, see pax.h */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "server/transfer/pax.h"

static const char zeros[2 * PAX_BLOCK_BYTES];

/* "LENGTH KEY=VALUE\n", where the length counts its own digits. */
static void add_record(struct buffer *records, const char *key, const char *value)
{
    size_t rest = strlen(" =\n") + strlen(key) + strlen(value), length = rest;
    while (length != rest + (size_t)snprintf(NULL, 0, "%zu", length))
        length++;
    buffer_printf(records, "%zu %s=%s\n", length, key, value);
}

/* Returns false, and writes 0, if the number does not fit. */
static bool put_octal(char *field, size_t bytes, uint64_t number)
{
    bool fits = !(number >> 3 * (bytes - 1));
    snprintf(field, bytes, "%0*" PRIo64, (int)bytes - 1, fits ? number : 0);
    return fits;
}

static void put_number(char *field, size_t bytes, uint64_t number, const char *key, struct buffer *records)
{
    if (!put_octal(field, bytes, number))
        add_record(records, key, SHORT_TEXT(sizeof "18446744073709551615", "%" PRIu64, number));
}

static void put_text(char *field, size_t bytes, const char *text, const char *key, struct buffer *records)
{
    memcpy(field, text, strnlen(text, bytes));
    if (strlen(text) > bytes)
        add_record(records, key, text);
}

/* What does not fit into the header goes to `records`. */
static struct pax_header make_header(const struct pax_member *member, struct buffer *records)
{
    struct pax_header header = { .kind = member->kind };
    put_text(header.name, sizeof header.name, member->name, "path", records);
    put_text(header.link, sizeof header.link, member->link ? member->link : "", "linkpath", records);
    put_number(header.user, sizeof header.user, member->user, "uid", records);
    put_number(header.group, sizeof header.group, member->group, "gid", records);
    put_number(header.size, sizeof header.size, member->bytes, "size", records);
    put_octal(header.mode, sizeof header.mode, member->mode);
    put_octal(header.time, sizeof header.time, member->time);
    memcpy(header.magic, "ustar\00000", sizeof header.magic);

    put_octal(header.checksum, sizeof header.checksum, pax_checksum(header));
    return header;
}

static int write_extension(FILE *output, struct buffer *records, struct problem *problem)
{
    const struct pax_member member = { .name = "PaxHeader", .kind = PAX_EXTENSION, .bytes = records->length };
    const struct pax_header header = make_header(&member, records);
    return FIRST_FAILURE(output_write(output, &header, sizeof header, problem),
                         output_write(output, records->data, records->length, problem),
                         output_write(output, zeros, (size_t)pax_padding(records->length), problem));
}

int pax_write(FILE *output, const struct pax_member *member, const struct source *source, struct problem *problem)
{
    AUTO_BUFFER struct buffer records = { 0 };
    const struct pax_header header = make_header(member, &records);
    if (member->attribute_bytes)
        buffer_add_bytes(&records, member->attributes, member->attribute_bytes);
    if (records.failed)
        return problem_no_memory(problem);

    return FIRST_FAILURE(records.length ? write_extension(output, &records, problem) : 0,
                         output_write(output, &header, sizeof header, problem),
                         pax_copy_content(source, member, output, problem),
                         output_write(output, zeros, (size_t)pax_padding(member->bytes), problem));
}

int pax_write_end(FILE *output, struct problem *problem)
{
    return output_write(output, zeros, sizeof zeros, problem);
}
