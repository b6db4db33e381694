/* vector.c - a vector in JSON, see members.h */
#include "server/notes/members.h"

#include <endian.h>
#include <math.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/service/json/decimal.h"

#define CHUNK_FLOATS 96 /* written at a time; a multiple of three, so that only the last chunk is padded */

static int too_long(struct problem *problem)
{
    return problem_invalid(problem, NULL, "a vector may have at most %d numbers", NOTE_DIMENSIONS_MAX);
}

static int read_numbers(struct json_reader *reader, float *numbers, size_t *count, struct problem *problem)
{
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return member_mismatch(reader, "an array of numbers or a string of base64", problem);
    for (size_t read; json_reader_item(reader); *count += read) {
        if (*count == NOTE_DIMENSIONS_MAX)
            return too_long(problem);
        if (!(read = json_reader_floats(reader, numbers + *count, NOTE_DIMENSIONS_MAX - *count))) {
            member_mismatch(reader, "a number", problem);
            return problem_within(problem, "[%zu]", *count);
        }
    }
    return 0;
}

void vector_swap_bytes(void *floats, size_t count)
{
    for (size_t at = 0; BYTE_ORDER != LITTLE_ENDIAN && at < count * sizeof(float); at += sizeof(float)) {
        uint32_t bits;
        memcpy(&bits, (char *)floats + at, sizeof bits);
        bits = le32toh(bits);
        memcpy((char *)floats + at, &bits, sizeof bits);
    }
}

static int read_base64(struct json_span string, float *numbers, size_t *count, struct problem *problem)
{
    AUTO_ARENA struct arena scratch = { 0 };
    const char *text = json_span_text(string, &scratch, NULL); /* some writers escape each "/" */
    size_t length = text ? strlen(text) : 0, bytes;
    uint8_t *decoded = arena_take(&scratch, BASE64_COUNT_MAX(length), 1);
    if (!text || !decoded)
        return problem_no_memory(problem);
    if (!base64_decode(decoded, &bytes, text, length, BASE64_SPACES) || bytes % sizeof(float))
        return problem_invalid(problem, NULL,
                               "the string is not base64 of float32 values; correct it, or give an array of "
                               "numbers");
    if (bytes > NOTE_DIMENSIONS_MAX * sizeof(float))
        return too_long(problem);
    *count = bytes / sizeof(float);
    vector_swap_bytes(memcpy(numbers, decoded, bytes), *count);
    return 0;
}

static int check_numbers(const float *numbers, size_t count, struct problem *problem)
{
    for (size_t i = 0; i < count; i++) {
        if (!isfinite(numbers[i])) {
            problem_invalid(problem, NULL, "the number is not finite, or too large for float32");
            return problem_within(problem, "[%zu]", i);
        }
    }
    for (size_t i = 0; i < count; i++)
        if (numbers[i] != 0)
            return 0;
    return problem_invalid(problem, NULL,
                           "a vector that is empty or all zero can't be compared with other vectors; leave "
                           "it out");
}

int vector_read(struct json_reader *reader, struct arena *arena, const float **vector, size_t *dimensions,
                struct problem *problem)
{
    float numbers[NOTE_DIMENSIONS_MAX];
    size_t count = 0;
    struct json_span string;
    int status = json_reader_string(reader, &string) ? read_base64(string, numbers, &count, problem)
                                                     : read_numbers(reader, numbers, &count, problem);
    if (status || (status = check_numbers(numbers, count, problem)))
        return status;
    float *copy = arena_take(arena, count, sizeof *copy);
    if (!copy)
        return problem_no_memory(problem);
    *vector = memcpy(copy, numbers, count * sizeof *copy);
    *dimensions = count;
    return 0;
}

void vector_write_numbers(struct buffer *buffer, const float *vector, size_t dimensions)
{
    for (size_t i = 0; i < dimensions; i++) {
        char text[1 + DECIMAL_FLOAT_BYTES] = { i ? ',' : '[' };
        buffer_add_bytes(buffer, text, 1 + decimal_write_float(vector[i], text + 1));
    }
    buffer_add(buffer, "]");
}

void vector_write_base64(struct buffer *buffer, const float *vector, size_t dimensions)
{
    uint8_t bytes[CHUNK_FLOATS * sizeof(float)];
    buffer_add(buffer, "\"");
    for (size_t at = 0; at < dimensions; at += CHUNK_FLOATS) {
        size_t count = dimensions - at < CHUNK_FLOATS ? dimensions - at : CHUNK_FLOATS;
        vector_swap_bytes(memcpy(bytes, vector + at, count * sizeof(float)), count);
        base64_encode(buffer, bytes, count * sizeof(float), 0);
    }
    buffer_add(buffer, "\"");
}

size_t vector_base64_bytes(size_t dimensions)
{
    return BASE64_LENGTH(dimensions * sizeof(float)) + 2;
}
