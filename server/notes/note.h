/* note.h - a note: what the server remembers. The routes call it a memory. */
#ifndef SERVER_NOTES_NOTE_H
#define SERVER_NOTES_NOTE_H

#include <stddef.h>
#include <stdint.h>

#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "common/service/http/tokens.h"
#include "common/service/json/json_reader.h"
#include "common/service/support/problem.h"

#define NOTE_ID_BYTES_MAX 256
#define NOTE_BYTES_MAX ((size_t)64 << 10) /* text, place and tags together */
#define NOTE_TAG_NAMES_MAX 64
#define NOTE_TAGS_MAX 256       /* each value of a list counts */
#define NOTE_NAME_BYTES_MAX 256 /* of a tag and of a model */
#define NOTE_DIMENSIONS_MAX 4096

/* A tag with a list of values is one of these for each, in the list's order. No value comes twice. */
struct tag {
    const char *name, *value;
    bool is_listed; /* also in a list of one */
    /* Only in a filter */
    bool is_number;      /* it was read from a number of JSON */
    bool is_alternative; /* one of several values of "in" or "nin" */
};

/* How one end of a period was written. All zero: as an instant in UTC, or open. */
struct zone {
    int16_t offset_minutes;
    bool is_day; /* it has no zone, and is counted as if it were of UTC */
};

struct zones {
    struct zone begin, end;
};

/* Microseconds since 1970, both ends included. An open end is INT64_MIN or INT64_MAX. */
struct period {
    int64_t begins_us, ends_us;
    struct zones zones;
};

/* It owns nothing. Its texts are UTF-8 without NUL. */
struct note {
    const char *space, *id, *text;
    const char *place;      /* a GeoJSON geometry in the form that place.h takes; or NULL */
    const char *time;       /* an instant or a period, as it was written; or NULL */
    struct period period;   /* of `time` */
    const struct tag *tags; /* sorted by name */
    size_t tag_count;
    const float *vector; /* finite numbers, not all zero; or NULL */
    size_t dimensions;
    const char *model;              /* that has made the vector; "" if the client has named none */
    int64_t revision;               /* of the transaction that has written it */
    uint32_t position;              /* among the changes of that transaction */
    int64_t created_us, updated_us; /* its first and its last writing; 0: unknown */
};

/* Reads one JSON object with id, text, place, time, tags, created, updated, vector and model; only text is required.
 * The note's parts lie in the arena. Its space stays NULL, as does an id that is not given. */
int note_parse(const char *json, size_t length, struct arena *arena, struct note *note, struct problem *problem);

/* The same for the next value of a longer text. An error of syntax is left to json_reader_finish. */
int note_read(struct json_reader *reader, struct arena *arena, struct note *note, struct problem *problem);
/* The same for a note that may name its space, as in an export of all spaces. */
int note_read_with_space(struct json_reader *reader, struct arena *arena, struct note *note, struct problem *problem);

/* For notes that are put together otherwise. An id is 1 to NOTE_ID_BYTES_MAX of UTF-8 without control characters. */
int note_check_id(const char *id, struct problem *problem);
int note_check_size(const struct note *note, struct problem *problem);

/* Gives a note without an id a new one. */
int note_ensure_id(struct note *note, struct arena *arena, struct problem *problem);

enum note_vector { VECTOR_LEFT_OUT, VECTOR_AS_NUMBERS, VECTOR_AS_BASE64 };

/* Adds the members of the note's JSON object, without the braces. note_parse reads them back unchanged. Space and
 * revision are not among them, and the model goes with the vector. */
void note_write_members(struct buffer *buffer, const struct note *note, enum note_vector vector);

/* Adds those of the members `created` and `updated` that are known, each with a comma before it. */
void note_write_times(struct buffer *buffer, const struct note *note);

/* How many bytes note_write_members adds with VECTOR_AS_BASE64, and for a note with lists the first values, which a log
 * has twice. `scratch` is overwritten; check it for failure. */
size_t note_written_bytes(const struct note *note, struct buffer *scratch);

/* ---- Tags ---- */

/* How many of them, at least one, have the name of the first. */
size_t tags_run(const struct tag *tags, size_t count);
/* Adds the JSON value for the name of the first: a string, or an array. */
void tags_write_value(struct buffer *buffer, const struct tag *tags, size_t count);
/* Adds the JSON object of them all. */
void tags_write(struct buffer *buffer, const struct tag *tags, size_t count);

bool note_has_lists(const struct note *note);
/* The note for releases that know no lists: each tag has its first value. They lie in `firsts`. */
struct note note_without_lists(const struct note *note, struct tag firsts[NOTE_TAG_NAMES_MAX]);
bool note_has_tag(const struct note *note, const struct tag *tag);

/* ---- duplicate.c: notes that say the same: their text, place, time and tags are equal, whatever their ids and
 * vectors ---- */

/* A time may be written in another way, a text in an equivalent one (nfc.h), and the values of a tag in another order.
 */
bool note_is_duplicate(const struct note *one, const struct note *other);

/* Stricter: they are written alike, with the same vector. Only ids, revisions and times of writing may differ. */
bool note_is_equal(const struct note *one, const struct note *other);

/* A hash that duplicates have in common. The index stores it: see SEGMENT_FORMAT. */
uint32_t note_fingerprint(const struct note *note);
/* The one that releases up to 1.1.0 have stored, and that merges keep. It differs only for texts that are not in NFC.
 */
uint32_t note_literal_fingerprint(const struct note *note);

/* ---- patch.c: changes a part of a note, by a JSON merge patch (RFC 7396) ---- */

/* Patches the note's JSON, and reads that as note_parse does: `patched`, which may be `note`, lies in the arena. A
 * vector describes one text, so another text removes it, unless the patch brings its own. The id can't be changed. */
int note_patch(const struct note *note, struct json_span patch, struct arena *arena, struct note *patched,
               struct problem *problem);

#endif
