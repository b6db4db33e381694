/* numbers.c - writes lists of numbers as JSON, see spans.h */
#include "server/worker/stac/spans.h"

#include <math.h>

#include "server/worker/vector/fields.h"

void numbers_add(struct buffer *buffer, const double *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        buffer_add(buffer, i ? "," : "");
        if (isfinite(numbers[i]))
            number_add(buffer, numbers[i]);
        else
            buffer_add(buffer, "null");
    }
}

void box_add_member(struct buffer *buffer, const struct box *box)
{
    buffer_add(buffer, ",\"bbox\":[");
    numbers_add(buffer, (double[]){ box->west, box->south, box->east, box->north }, 4);
    buffer_add(buffer, "]");
}
