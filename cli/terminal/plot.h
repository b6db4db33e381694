/* plot.h - draws a time series as a chart of characters */
#ifndef CLI_TERMINAL_PLOT_H
#define CLI_TERMINAL_PLOT_H

#include <stddef.h>
#include <stdio.h>
#include <time.h>

struct plot_point {
    time_t at;
    double value;
};

/* What to draw, and how large. The points are in the order of time, between start and end. Two points that are more
 * than one and a half periods apart are not joined by a line. */
struct plot {
    const struct plot_point *points;
    size_t count;
    time_t start, end;
    unsigned period_seconds;
    unsigned columns, rows; /* in characters; columns include the labels and the axis */
    int unicode;
};

/* Returns 0, or -1 without memory. */
int plot_draw(FILE *stream, const struct plot *plot);

/* Writes a value with as many digits as a person needs: "12.5", "0.0042", "123457". */
void plot_number(char text[32], double value);

#endif
