/*
 * members.h - reads the members that notes, features and searches have in common
 *
 * Each reads the next value. Its problem has no `where` for that value itself: the caller knows the name.
 */
#ifndef SERVER_NOTES_MEMBERS_H
#define SERVER_NOTES_MEMBERS_H

#include "server/notes/note.h"

/* The arguments for "%.*s" that show the beginning of a client's string in a message. */
#define SPAN_SHOWN(span) (int)((span).length < 60 ? (span).length : 60), (span).bytes

/* The problem that the next value is not `expected`, such as "a string". */
int member_mismatch(struct json_reader *reader, const char *expected, struct problem *problem);

/* Finds a name among `count` names, at most 32, and marks it in `seen`. *index is `count` for an unknown one. Refuses
 * one that comes twice. */
int member_find(struct json_span name, const char *const *names, size_t count, uint32_t *seen, size_t *index,
                struct problem *problem);

/* A string that can be kept as it is. */
int member_read_text(struct json_reader *reader, struct arena *arena, const char **text, struct problem *problem);
/* The same, or a number or boolean as it is written. */
int member_read_scalar(struct json_reader *reader, struct arena *arena, const char **text, struct problem *problem);
int member_read_tag_value(struct json_reader *reader, struct arena *arena, struct tag *tag, struct problem *problem);
int member_read_id(struct json_reader *reader, struct arena *arena, const char **id, struct problem *problem);
int member_read_model(struct json_reader *reader, struct arena *arena, const char **model, struct problem *problem);
int member_read_time(struct json_reader *reader, struct arena *arena, const char **time, struct period *period,
                     struct problem *problem);
int member_read_writing_time(struct json_reader *reader, struct arena *arena, int64_t *instant_us,
                             struct problem *problem);
int member_read_tags(struct json_reader *reader, struct arena *arena, const struct tag **tags, size_t *count,
                     struct problem *problem);

/* Checks an id or the name of a tag or model, which messages call `what`. */
int name_check(const char *name, const char *what, size_t bytes_max, struct problem *problem);

/* Tags while they are collected: sorted by name. Only `count` has to be set at first. */
struct tag_list {
    size_t count;
    struct tag tags[NOTE_TAGS_MAX];
};

/* Adds a tag with one value. Refuses a name that is there. */
int tag_list_add(struct tag_list *list, const char *name, const char *value, struct problem *problem);
/* Appends to the values of this name, which are a list from then on. One that is there already is passed over. */
int tag_list_add_item(struct tag_list *list, const char *name, const char *value, struct problem *problem);
/* Adds the next value, which may be an array, under this name. Null and an empty array add nothing. */
int tag_list_read_one(struct tag_list *list, struct json_span name, struct json_reader *reader, struct arena *arena,
                      struct problem *problem);
/* Adds the members of an object. */
int tag_list_read(struct tag_list *list, struct json_reader *reader, struct arena *arena, struct problem *problem);
/* Copies the list into the arena. */
int tag_list_keep(const struct tag_list *list, struct arena *arena, const struct tag **tags, size_t *count,
                  struct problem *problem);

/* ---- vector.c: a vector in JSON: an array of numbers, or base64 of little-endian float32 as OpenAI's API gives
 * it ---- */

/* Reads the next value: 1 to NOTE_DIMENSIONS_MAX finite numbers, not all zero. */
int vector_read(struct json_reader *reader, struct arena *arena, const float **vector, size_t *dimensions,
                struct problem *problem);

void vector_write_numbers(struct buffer *buffer, const float *vector, size_t dimensions);
void vector_write_base64(struct buffer *buffer, const float *vector, size_t dimensions);
/* What that adds, with the quotes. */
size_t vector_base64_bytes(size_t dimensions);
/* From little-endian to the machine's order, or back. */
void vector_swap_bytes(void *floats, size_t count);

#endif
