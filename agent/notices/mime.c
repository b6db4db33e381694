/* mime.c - writes the parts of a mail (RFC 5322, 2045 and 2047), see notice.h */
#include "agent/notices/notice.h"

#include <string.h>

#include "common/base/utf8.h"

#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define ADDRESS_BYTES_MAX 254
#define LINE_BYTES_MAX 76
#define ESCAPE_BYTES 3 /* "=C3" */
#define WORD_BEGIN " =?UTF-8?Q?"
#define WORD_END "?="

/* The end of words of these characters with one dot between each two. NULL: a word is missing. */
static const char *skip_dot_atom(const char *text, const char *characters)
{
    for (size_t length; (length = strspn(text, characters)); text += length + 1)
        if (text[length] != '.')
            return text + length;
    return NULL;
}

bool mime_is_address(const char *text)
{
    const char *end = *text == '-' ? NULL : skip_dot_atom(text, LETTERS_AND_DIGITS "#$&'*+-=?^_`{}~");
    if (end && *end == '@')
        end = skip_dot_atom(end + 1, LETTERS_AND_DIGITS "-_");
    return end && !*end && end - text <= ADDRESS_BYTES_MAX;
}

static bool is_printable(char byte)
{
    return byte >= ' ' && byte <= '~';
}

static void add_byte(struct buffer *mail, char byte, bool is_plain)
{
    if (is_plain)
        buffer_add_bytes(mail, &byte, 1);
    else
        buffer_printf(mail, "=%02X", (unsigned char)byte);
}

/* One word on each line. No character is divided between two. */
static void add_encoded_words(struct buffer *mail, size_t line_begin, const char *text)
{
    buffer_add(mail, WORD_BEGIN);
    for (size_t left = strlen(text); left;) {
        size_t count = utf8_present_bytes(text, left);
        if (mail->length - line_begin + count * ESCAPE_BYTES + strlen(WORD_END) > LINE_BYTES_MAX) {
            buffer_add(mail, WORD_END "\n");
            line_begin = mail->length;
            buffer_add(mail, WORD_BEGIN);
        }
        for (left -= count; count; count--, text++)
            add_byte(mail, *text == ' ' ? '_' : *text, is_printable(*text) && !strchr("=?_", *text));
    }
    buffer_add(mail, WORD_END);
}

void mime_add_header(struct buffer *mail, const char *name, const char *text)
{
    const char *plain_end = text;
    while (is_printable(*plain_end))
        plain_end++;
    size_t line_begin = mail->length;
    buffer_printf(mail, "%s:", name);
    if (*plain_end || strstr(text, "=?"))
        add_encoded_words(mail, line_begin, text);
    else
        buffer_printf(mail, " %s", text);
    buffer_add(mail, "\n");
}

void mime_add_date(struct buffer *mail, time_t time)
{
    struct tm parts;
    char text[64];
    /* The names are English, because the agent sets no locale. */
    if (gmtime_r(&time, &parts) && strftime(text, sizeof text, "%a, %d %b %Y %H:%M:%S +0000", &parts))
        mime_add_header(mail, "Date", text);
}

void mime_add_body(struct buffer *mail, const char *text)
{
    buffer_add(mail, "MIME-Version: 1.0\n"
                     "Content-Type: text/plain; charset=UTF-8\n"
                     "Content-Transfer-Encoding: quoted-printable\n\n");
    size_t line_begin = mail->length;
    for (; *text; text++) {
        bool ends_line = *text == '\n', is_last_space = *text == ' ' && (text[1] == '\n' || !text[1]);
        if (!ends_line && mail->length - line_begin + ESCAPE_BYTES >= LINE_BYTES_MAX) {
            buffer_add(mail, "=\n");
            line_begin = mail->length;
        }
        add_byte(mail, *text, ends_line || (is_printable(*text) && *text != '=' && !is_last_space));
        if (ends_line)
            line_begin = mail->length;
    }
}
