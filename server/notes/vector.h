/* vector.h - a vector in JSON: an array of numbers, or base64 of little-endian float32 as OpenAI's API gives it */
#ifndef SERVER_NOTES_VECTOR_H
#define SERVER_NOTES_VECTOR_H

#include "server/notes/note.h"

/* Reads the next value: 1 to NOTE_DIMENSIONS_MAX finite numbers, not all zero. */
int vector_read(struct json_reader *reader, struct arena *arena, const float **vector, size_t *dimensions,
                struct problem *problem);

void vector_write_numbers(struct buffer *buffer, const float *vector, size_t dimensions);
void vector_write_base64(struct buffer *buffer, const float *vector, size_t dimensions);
/* What that adds, with the quotes. */
size_t vector_base64_bytes(size_t dimensions);

#endif
