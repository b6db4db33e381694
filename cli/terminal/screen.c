/* screen.c - text for terminals, see screen.h */
#include "cli/terminal/screen.h"

#include <langinfo.h>
#include <limits.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <wchar.h>

#include "common/base/utf8.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"

static bool unicode, terminal_capable;
static bool has_colours[STDERR_FILENO + 1]; /* for each descriptor: determined once, and not for each line of a log */

void screen_setup(void)
{
    /* Only the character set: numbers keep their form for programs. */
    setlocale(LC_CTYPE, "");
    unicode = strcmp(nl_langinfo(CODESET), "UTF-8") == 0;
    if (!unicode)
        setlocale(LC_CTYPE, "C.UTF-8"); /* our texts are UTF-8, whatever the terminal uses */
    const char *term = getenv("TERM");
    terminal_capable = term && *term && strcmp(term, "dumb") != 0;
    bool wanted = terminal_capable && !text_of_variable("NO_COLOR"); /* https://no-color.org/ */
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++)
        has_colours[fd] = wanted && isatty(fd);
}

bool screen_unicode(void)
{
    return unicode;
}

bool screen_is_terminal(FILE *stream)
{
    return terminal_capable && isatty(fileno(stream));
}

static struct winsize window(FILE *stream)
{
    struct winsize size;
    if (ioctl(fileno(stream), TIOCGWINSZ, &size) != 0)
        size = (struct winsize){ 0 };
    return size;
}

unsigned screen_columns(FILE *stream)
{
    unsigned columns = window(stream).ws_col;
    return columns ? columns : 80;
}

unsigned screen_rows(FILE *stream)
{
    unsigned rows = window(stream).ws_row;
    return rows ? rows : 24;
}

const char *screen_colour(FILE *stream, enum colour colour)
{
    static const char *const sequences[] = {
        [COLOUR_NONE] = "\033[0m",    [COLOUR_RED] = "\033[31m",  [COLOUR_GREEN] = "\033[32m",
        [COLOUR_YELLOW] = "\033[33m", [COLOUR_BLUE] = "\033[34m", [COLOUR_MAGENTA] = "\033[35m",
        [COLOUR_CYAN] = "\033[36m",   [COLOUR_BOLD] = "\033[1m",  [COLOUR_DIM] = "\033[2m",
    };
    int fd = fileno(stream);
    return fd >= 0 && fd <= STDERR_FILENO && has_colours[fd] ? sequences[colour] : "";
}

enum colour screen_status_colour(const char *status)
{
    static const struct {
        const char *status;
        enum colour colour;
    } known[] = {
        { "running", COLOUR_GREEN },   { "ready", COLOUR_GREEN },     { "ok", COLOUR_GREEN },
        { "yes", COLOUR_GREEN },       { "degraded", COLOUR_YELLOW }, { "interrupted", COLOUR_YELLOW },
        { "unavailable", COLOUR_RED }, { "failed", COLOUR_RED },      { "broken", COLOUR_RED },
        { "no", COLOUR_RED },          { "stopped", COLOUR_DIM },     { "deleted", COLOUR_DIM },
        { "valid", COLOUR_GREEN },     { "failing", COLOUR_YELLOW },  { "expired", COLOUR_RED },
        { "succeeded", COLOUR_GREEN }, { "unknown", COLOUR_YELLOW },  { "warning", COLOUR_YELLOW },
        { "starting", COLOUR_YELLOW }, { "waiting", COLOUR_YELLOW },
    };
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (strcmp(known[i].status, status) == 0)
            return known[i].colour;
    return COLOUR_NONE;
}

/* The columns that a character takes. Less than 0: it must not be printed, because it controls the terminal, or changes
 * the direction of the text that follows. */
static int columns_of(wchar_t character)
{
    bool turns = (character >= 0x202A && character <= 0x202E) || (character >= 0x2066 && character <= 0x2069);
    return turns ? -1 : wcwidth(character);
}

/* A character in the form in which it is printed. */
struct glyph {
    const char *bytes;
    size_t count; /* 0: the text has ended */
    size_t read;  /* how many bytes of the text it takes */
    unsigned columns;
};

static struct glyph next_glyph(const char *text)
{
    static const struct glyph end = { "", 0, 0, 0 };
    if (!*text)
        return end;
    wchar_t character;
    mbstate_t state = { 0 };
    size_t read = mbrtowc(&character, text, MB_LEN_MAX, &state);
    if (read == (size_t)-1 || read == (size_t)-2)
        return (struct glyph){ "?", 1, 1, 1 };
    if (character == L'\n' || character == L'\t')
        return (struct glyph){ " ", 1, read, 1 };
    int columns = columns_of(character);
    if (columns < 0)
        return (struct glyph){ "?", 1, read, 1 };
    return (struct glyph){ text, read, read, (unsigned)columns };
}

unsigned text_columns(const char *text)
{
    unsigned columns = 0;
    for (struct glyph glyph; (glyph = next_glyph(text)).count; text += glyph.read)
        columns += glyph.columns;
    return columns;
}

static unsigned put_columns(FILE *stream, const char *text, unsigned columns)
{
    unsigned used = 0;
    for (struct glyph glyph; (glyph = next_glyph(text)).count && used + glyph.columns <= columns; text += glyph.read) {
        fwrite(glyph.bytes, 1, glyph.count, stream);
        used += glyph.columns;
    }
    return used;
}

unsigned text_fit(FILE *stream, const char *text, unsigned columns)
{
    if (text_columns(text) <= columns)
        return put_columns(stream, text, columns);
    if (columns == 0)
        return 0;
    unsigned used = put_columns(stream, text, columns - 1);
    fputs(unicode ? "…" : ">", stream);
    return used + 1;
}

void text_put(FILE *stream, const char *text)
{
    put_columns(stream, text, UINT_MAX);
}

void text_put_after(FILE *stream, const char *lead, const char *text)
{
    if (!text)
        return;
    fputs(lead, stream);
    text_put(stream, text);
}

void text_put_line(FILE *stream, const char *lead, const char *text)
{
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stream, WRAP_MESSAGE);
    fputs(lead, out);
    text_put(out, text);
    fputc('\n', out);
    wrap_end(&wrap);
}

void text_format_line(FILE *stream, const char *lead, const char *format, ...)
{
    char *text = VARIADIC_TEXT(format);
    text_put_line(stream, lead, text ? text : "out of memory");
    free(text);
}

/* The length of a sequence that sets a colour ("\033[1;31m"), or 0. */
static size_t colour_length(const char *bytes, size_t count)
{
    size_t length = 2;
    if (count < 3 || memcmp(bytes, "\033[", 2) != 0)
        return 0;
    while (length < count && ((bytes[length] >= '0' && bytes[length] <= '9') || bytes[length] == ';'))
        length++;
    return length < count && bytes[length] == 'm' ? length + 1 : 0;
}

void text_strip_colours(char *text)
{
    const char *from = text, *end = text + strlen(text);
    while (from < end) {
        size_t length = colour_length(from, (size_t)(end - from));
        if (!length)
            *text++ = *from++;
        from += length;
    }
    *text = '\0';
}

void text_put_output(FILE *stream, const char *bytes, size_t count)
{
    bool coloured = false;
    mbstate_t state = { 0 };
    for (size_t at = 0; at < count;) {
        wchar_t character;
        size_t length = colour_length(bytes + at, count - at);
        coloured |= length > 0;
        bool fits = length || bytes[at] == '\t';
        if (!length) {
            length = mbrtowc(&character, bytes + at, count - at, &state);
            bool valid = length != (size_t)-1 && length != (size_t)-2 && length;
            fits |= valid && columns_of(character) >= 0;
            length = valid ? length : 1;
            state = valid ? state : (mbstate_t){ 0 };
        }
        if (fits)
            fwrite(bytes + at, 1, length, stream);
        else if (bytes[at] != '\r' || at + 1 < count) /* some programs end their lines with it */
            fputc('?', stream);
        at += length;
    }
    if (coloured)
        fputs("\033[m", stream);
}

void text_copy_uncut(char *to, size_t bytes, const char *from)
{
    size_t count = strlen(from ? from : "");
    if (count >= bytes)
        count = utf8_uncut_bytes(from, bytes - 1);
    if (count)
        memcpy(to, from, count);
    to[count] = '\0';
}

void text_pad(FILE *stream, unsigned count)
{
    fprintf(stream, "%*s", (int)count, "");
}
