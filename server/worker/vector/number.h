/* number.h - numbers as the JSON of features has them */
#ifndef SERVER_WORKER_VECTOR_NUMBER_H
#define SERVER_WORKER_VECTOR_NUMBER_H

#include "common/base/buffer.h"

/* Adds a finite number with few digits that read back as the same one. */
void number_add(struct buffer *buffer, double value);

/* To 9 places, which is 0.1 mm in degrees. The results are those that number_add writes quickly. */
double number_round(double value);

#endif
