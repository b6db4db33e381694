/* wrap.c - breaks help and messages between words, to the width of a terminal, see wrap.h */
#include "common/product/wrap.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <wchar.h>

#include "common/base/utf8.h"
#include "common/base/variadic.h"
#include "common/product/names.h"

/* ---- Commands within a text ---- */

#define WRAP_VERBS LIBRARY_VERBS "--help agent help init version "
#define WRAP_PROGRAMS                                                                                                  \
    " apt aws az cd chmod chown docker etcdctl eval gcloud journalctl loginctl memories-plugin ssh-keygen sudo sysctl" \
    " systemctl "

/* The length of the word that begins here. */
static size_t wrap_word(const char *at)
{
    return strcspn(at, " \n");
}

/* list: words between spaces. */
static bool wrap_is_among(const char *list, const char *word, size_t length)
{
    for (const char *at = list + 1; *at; at += wrap_word(at) + 1)
        if (wrap_word(at) == length && !strncmp(at, word, length))
            return true;
    return false;
}

/* before: the word in front of it, or NULL. The names of most programs are words of sentences too, so they count only
 * where a command is announced. */
static bool wrap_begins_command(const char *at, const char *before)
{
    bool is_announced = !before || *at == '(' || strchr(":;", before[wrap_word(before) - 1]) ||
                        wrap_is_among(" or run then with ", before, wrap_word(before));
    at += *at == '(' || *at == '"';
    size_t length = wrap_word(at);
    if (at[length] != ' ')
        return false;
    const char *next = at + length + 1;
    if (wrap_is_among(" memories ", at, length))
        return wrap_is_among(WRAP_VERBS, next, strcspn(next, " \n\"),.;"));
    return is_announced && wrap_is_among(WRAP_PROGRAMS, at, length);
}

/* A command ends with its clause, with the parenthesis around it, or before a gap. What it has in quotes is its own. */
static const char *wrap_end_of_command(const char *at)
{
    const char *end = at + strcspn(at, "\n"), *quoted = NULL;
    for (at++; at < end; at++) {
        bool opens = (*at == '"' || *at == '\'') && strchr(" =", at[-1]);
        const char *closing = opens ? memchr(at + 1, *at, (size_t)(end - at - 1)) : NULL;
        if (closing)
            at = quoted = closing;
        else if (*at == ' ' && (at[1] == ' ' || (at - 1 != quoted && strchr(".,;:)\"", at[-1]))))
            break;
    }
    return at;
}

/* The length of what has to stay in one row: a command, what stands in backquotes, or else a word. */
static size_t wrap_unit(const char *at, const char *before)
{
    size_t line = strcspn(at, "\n"), opening = *at == '(';
    const char *closing = at[opening] == '`' ? memchr(at + opening + 1, '`', line - opening - 1) : NULL;
    if (closing)
        return (size_t)(closing - at) + wrap_word(closing);
    return wrap_begins_command(at, before) ? (size_t)(wrap_end_of_command(at) - at) : wrap_word(at);
}

/* ---- Lines ---- */

/* The columns that UTF-8 text takes. Sequences that set colours take none. */
static size_t wrap_width(const char *at, size_t count)
{
    size_t columns = 0;
    for (const char *end = at + count; at < end;) {
        if (*at == '\033') {
            const char *last = memchr(at, 'm', (size_t)(end - at));
            at = last ? last + 1 : end;
            continue;
        }
        size_t length = utf8_present_bytes(at, (size_t)(end - at));
        wchar_t character;
        int width = mbrtowc(&character, at, length, &(mbstate_t){ 0 }) == length ? wcwidth(character) : 1;
        columns += width < 0 ? 1 : (size_t)width;
        at += length;
    }
    return columns;
}

/* The column at which the further rows of a line begin: below its own beginning, or, in an indented line such as
 * "  --port N   what it means", below the text behind the gap. At least two fifths of the width are left. */
static size_t wrap_margin(const char *line, size_t length, size_t columns, size_t least)
{
    size_t indent = strspn(line, " ");
    const char *gap = indent ? memmem(line + indent, length - indent, "  ", 2) : NULL;
    size_t margin = gap ? wrap_width(line, (size_t)(gap - line) + strspn(gap, " ")) : indent;
    margin = margin < least ? least : margin;
    return margin > columns * 3 / 5 ? 2 * WRAP_MESSAGE : margin;
}

static void wrap_line(FILE *stream, const char *line, size_t length, size_t columns, size_t least)
{
    size_t margin = wrap_margin(line, length, columns, least), column = 0;
    const char *before = NULL, *end = line + length;
    for (const char *at = line; at < end;) {
        size_t spaces = strspn(at, " ");
        at += spaces;
        size_t count = at < end ? wrap_unit(at, before) : 0, width = wrap_width(at, count);
        if (count && column > margin && column + spaces + width > columns) {
            fputc('\n', stream);
            column = 0;
            spaces = margin;
        } else if (!column && spaces > columns * 3 / 5) {
            spaces = margin;
        }
        fprintf(stream, "%*s%.*s", (int)spaces, "", (int)count, at);
        column += spaces + width;
        at += count;
        for (before = at; before > line && before[-1] != ' ';)
            before--;
    }
}

void wrap_text(FILE *stream, const char *text, size_t columns, size_t least)
{
    while (*text) {
        size_t length = strcspn(text, "\n");
        if (columns && wrap_width(text, length) > columns)
            wrap_line(stream, text, length, columns, least);
        else
            fwrite(text, 1, length, stream);
        text += length;
        if (*text)
            fputc(*text++, stream);
    }
}

/* ---- Streams ---- */

size_t wrap_columns(FILE *stream)
{
    struct winsize size;
    return ioctl(fileno(stream), TIOCGWINSZ, &size) || size.ws_col < WRAP_COLUMNS_MIN ? 0 : size.ws_col;
}

FILE *wrap_begin(struct wrap *wrap, FILE *target, size_t least)
{
    *wrap = (struct wrap){ .target = target, .columns = wrap_columns(target), .least = least };
    wrap->draft = wrap->columns ? open_memstream(&wrap->text, &wrap->length) : NULL;
    return wrap->draft ? wrap->draft : target;
}

void wrap_end(struct wrap *wrap)
{
    if (wrap->draft && !fclose(wrap->draft) && wrap->text)
        wrap_text(wrap->target, wrap->text, wrap->columns, wrap->least);
    free(wrap->text);
}

void wrap_printf(FILE *stream, const char *format, ...)
{
    struct wrap wrap;
    VARIADIC_CALL(format, vfprintf, wrap_begin(&wrap, stream, WRAP_MESSAGE));
    wrap_end(&wrap);
}
