/* table_write.c - writes notes as the rows of a table, see table.h */
#include <string.h>

#include "server/bulk/table.h"

#include "common/base/encoding.h"
#include "server/notes/filter.h"

/* Whether the import would take the name for another column or trim it, or a spreadsheet take it for a formula. */
static bool needs_prefix(const char *name, struct buffer *scratch)
{
    buffer_add(scratch, name);
    return scratch->failed || strcmp(csv_trim(scratch->data), name) || csv_needs_escape(name) ||
           column_meaning(name, &(struct input_options){ 0 }).role != COLUMN_TAG ||
           text_begins_with(name, COLUMN_TAG_PREFIX);
}

void table_write_header(struct buffer *buffer, const struct tag_columns *columns)
{
    /* Without the mark, Excel reads the file in its machine's code page. */
    buffer_add(buffer, ENCODING_MARK "id,text,time,lon,lat,");
    for (size_t i = 0; i < columns->count; i++) {
        AUTO_BUFFER struct buffer name = { 0 };
        AUTO_BUFFER struct buffer scratch = { 0 };
        buffer_add(&name, needs_prefix(columns->names[i], &scratch) ? COLUMN_TAG_PREFIX : "");
        buffer_add(&name, columns->names[i]);
        buffer->failed |= name.failed;
        csv_write_text(buffer, name.failed ? "" : name.data);
        buffer_add(buffer, ",");
    }
    buffer_add(buffer, "tags,place,created,updated\r\n");
}

/* Writes the two cells, and returns whether they hold the place. */
static bool write_point(struct buffer *buffer, const char *place)
{
    const char *numbers = place ? text_after(place, TABLE_POINT_BEGINNING) : NULL;
    bool fits = numbers && strchr(numbers, ',') == strrchr(numbers, ',');
    if (fits)
        buffer_add_bytes(buffer, numbers, strcspn(numbers, "]"));
    buffer_add(buffer, fits ? "," : ",,");
    return fits;
}

static void write_as_json(struct buffer *buffer, void (*write)(struct buffer *, const struct tag *, size_t),
                          const struct tag *tags, size_t count)
{
    AUTO_BUFFER struct buffer json = { 0 };
    write(&json, tags, count);
    buffer->failed |= json.failed;
    csv_write_json(buffer, json.failed ? "" : json.data);
}

static void write_tags(struct buffer *buffer, const struct tag_columns *columns, const struct note *note)
{
    struct tag others[NOTE_TAGS_MAX];
    size_t other_count = 0, own = 0;
    for (size_t i = 0; i < columns->count; i++) {
        while (own < note->tag_count && strcmp(note->tags[own].name, columns->names[i]) < 0)
            others[other_count++] = note->tags[own++];
        if (own < note->tag_count && !strcmp(note->tags[own].name, columns->names[i])) {
            const struct tag *tag = &note->tags[own];
            size_t values = tags_run(tag, note->tag_count - own);
            if (tag->is_listed)
                write_as_json(buffer, tags_write_value, tag, values);
            else
                csv_write_text(buffer, tag->value);
            own += values;
        }
        buffer_add(buffer, ",");
    }
    while (own < note->tag_count)
        others[other_count++] = note->tags[own++];
    if (other_count)
        write_as_json(buffer, tags_write, others, other_count);
    buffer_add(buffer, ",");
}

static void write_instant(struct buffer *buffer, int64_t instant_us)
{
    char text[INSTANT_BYTES];
    buffer_printf(buffer, ",%s", instant_us && instant_write(instant_us, text) ? text : "");
}

void table_write_row(struct buffer *buffer, const struct tag_columns *columns, const struct note *note)
{
    if (note->id)
        csv_write_text(buffer, note->id);
    buffer_add(buffer, ",");
    csv_write_text(buffer, note->text);
    buffer_printf(buffer, ",%s,", note->time ? note->time : "");
    bool is_point = write_point(buffer, note->place);
    write_tags(buffer, columns, note);
    if (note->place && !is_point)
        csv_write_json(buffer, note->place);
    write_instant(buffer, note->created_us);
    write_instant(buffer, note->updated_us);
    buffer_add(buffer, "\r\n");
}
