/* progress_region.c - draws the progress at the bottom of a terminal, see progress_region.h */
#include "cli/progress_region.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/product/wrap.h"

enum { INDENT = 2 };

/* The cells of a bar that are filled. */
struct stretch {
    unsigned from, to;
};

/* When all that can be counted is done and the work goes on, nobody knows for how long: a piece moves to and fro. */
static struct stretch find_stretch(const struct progress *progress, unsigned width)
{
    if (progress->bytes_done < progress->bytes_total)
        return (struct stretch){ 0, (unsigned)(width * progress->bytes_done / progress->bytes_total) };
    if (progress->done < progress->total || progress->is_building)
        return (struct stretch){ 0, (unsigned)(width * progress->fraction) };
    unsigned length = width / 5, way = width - length, step = progress->spin % (2 * way);
    unsigned from = step < way ? step : 2 * way - step;
    return (struct stretch){ from, from + length };
}

static void print_cells(FILE *stream, unsigned count, enum colour colour, const char *cell)
{
    fputs(screen_colour(stderr, colour), stream);
    for (unsigned i = 0; i < count; i++)
        fputs(cell, stream);
    fputs(screen_colour(stderr, COLOUR_NONE), stream);
}

static void print_bar(FILE *stream, unsigned width, struct stretch filled)
{
    const char *empty = screen_unicode() ? "─" : " ";
    fputs(screen_unicode() ? "" : "[", stream);
    print_cells(stream, filled.from, COLOUR_DIM, empty);
    print_cells(stream, filled.to - filled.from, COLOUR_GREEN, screen_unicode() ? "━" : "=");
    print_cells(stream, width - filled.to, COLOUR_DIM, empty);
    fputs(screen_unicode() ? "" : "]", stream);
}

static unsigned bar_width(const struct progress *progress, unsigned columns)
{
    bool has_measure = progress->total || progress->bytes_total || progress->is_building;
    if (!has_measure || columns < 50)
        return 0;
    return columns < 90 ? 10 : 20;
}

/* Draws spinner, step, bar, count and time. On a narrow terminal the step's name is cut. */
static unsigned draw_head(struct progress *progress, FILE *stream, unsigned columns)
{
    static const char *const braille[] = { "⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏" };
    static const char *const ascii[] = { "|", "/", "-", "\\" };
    bool has_count = progress->done < progress->total && !progress->bytes_total;
    const char *count = has_count ? SHORT_TEXT(32, "  %u of %u", progress->done, progress->total) : "";
    const char *tail = SHORT_TEXT(80, "%s  %s", count, ELAPSED(clock_monotonic_ms() - progress->steps.began_ms));
    const char *name = progress->steps.kind == STEP_NONE ? progress->title : progress->steps.name;

    unsigned bar = bar_width(progress, columns);
    unsigned margin = screen_unicode() ? 2 : 4;
    unsigned bar_columns = bar ? bar + margin : 0;
    unsigned fixed = INDENT + bar_columns + text_columns(tail);
    unsigned used = INDENT;
    fputs(screen_colour(stderr, COLOUR_CYAN), stream);
    fputs(screen_unicode() ? braille[progress->spin % 10] : ascii[progress->spin % 4], stream);
    fputs(screen_colour(stderr, COLOUR_NONE), stream);
    fputc(' ', stream);
    used += text_fit(stream, name, columns > fixed ? columns - fixed : 0);
    if (bar) {
        fputs("  ", stream);
        print_bar(stream, bar, find_stretch(progress, bar));
        used += bar_columns;
    }
    return used + text_fit(stream, tail, columns > used ? columns - used : 0);
}

bool needs_key(const char *key, const char *text)
{
    return key && *key && !strstr(text ? text : "", key);
}

static unsigned draw_indented(FILE *stream, const char *key, const char *text, unsigned columns)
{
    if (columns <= INDENT)
        return 0;
    text_pad(stream, INDENT);
    unsigned used = INDENT;
    if (needs_key(key, text)) {
        used += text_fit(stream, key, columns - used);
        used += text_fit(stream, ": ", columns - used);
    }
    return used + text_fit(stream, text, columns - used);
}

/* Moves the cursor to the beginning of the region and clears it. If the terminal has become narrower, its lines are
 * wrapped. */
static void draw_erase(struct progress *progress, FILE *stream)
{
    unsigned columns = screen_columns(stderr), rows = 0;
    for (unsigned i = 0; i < progress->drawn; i++)
        rows += progress->drawn_columns[i] ? (progress->drawn_columns[i] + columns - 1) / columns : 1;
    if (rows)
        fprintf(stream, "\r\033[%uA\033[J", rows);
    progress->drawn = 0;
}

/* A text such as "what: cause" that is too long for one row gets a second one for the cause. */
static void draw_doing(struct progress *progress, FILE *stream, unsigned columns, unsigned rows)
{
    char first[PROGRESS_TEXT_MAX];
    text_copy_uncut(first, sizeof first, progress->doing);
    char *cause = INDENT + text_columns(first) > columns ? strstr(first, ": ") : NULL;
    if (cause)
        cause[1] = '\0';

    const char *const texts[] = { first, cause ? cause + 2 : "" };
    for (size_t i = 0; i < ARRAY_COUNT(texts) && *texts[i] && progress->drawn + 1 < rows; i++) {
        progress->drawn_columns[progress->drawn++] = draw_indented(stream, "", texts[i], columns);
        fputc('\n', stream);
    }
}

static void draw_region(struct progress *progress, FILE *stream)
{
    /* one column less than the terminal has, because some terminals wrap a line that is full */
    unsigned columns = screen_columns(stderr) - 1, rows = screen_rows(stderr);
    progress->drawn_columns[progress->drawn++] = draw_head(progress, stream, columns);
    fputc('\n', stream);
    draw_doing(progress, stream, columns, rows);
    for (size_t i = 0; i < PROGRESS_SLOTS && progress->drawn + 1 < rows && progress->drawn <= PROGRESS_SLOTS; i++) {
        const struct progress_slot *slot = &progress->slots[i];
        if (!slot->used)
            continue;
        progress->drawn_columns[progress->drawn++] = draw_indented(stream, slot->key, slot->text, columns);
        fputc('\n', stream);
    }
}

void region_paint(struct progress *progress, const char *line, bool region)
{
    AUTO_FREE char *bytes = NULL;
    size_t count = 0;
    FILE *stream = open_memstream(&bytes, &count);
    if (!stream)
        return; /* without memory nothing is drawn, and the work goes on */
    draw_erase(progress, stream);
    if (line) {
        /* lines of JSON stay whole */
        wrap_text(stream, line, progress->json ? 0 : wrap_columns(stderr), WRAP_MESSAGE);
        fputc('\n', stream);
    }
    if (region)
        draw_region(progress, stream);
    fclose(stream);
    if (bytes)
        fwrite(bytes, 1, count, stderr);
}
