/* notice.c - the words of a notice, see notice.h */
#include "agent/notices/notice.h"

#include <ctype.h>

#include "agent/base/clock.h"
#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define BEGUN_WORDS "problem: "
#define OVER_WORDS "over after "
#define SUBJECT_BYTES_MAX 140
#define ZERO_WIDTH_SPACE "\xE2\x80\x8B"
/* The right side of a Message-ID. It is not the host's name, which may change between two attempts. */
#define ID_DOMAIN "memories.invalid"

bool notice_is_over(json_object *notice)
{
    return json_get(notice, "until_ms") != NULL;
}

char *notice_id(json_object *notice)
{
    return text_format("%s.%s", json_get_string(notice, "incident"), notice_is_over(notice) ? "over" : "begun");
}

static struct clock_text time_of(json_object *notice, const char *member)
{
    return clock_time_text(json_get_int(notice, member, 0));
}

char *notice_line(json_object *notice)
{
    const char *text = json_get_string(notice, "text"), *ending = json_get_string(notice, "ending");
    if (!notice_is_over(notice))
        return text_format(BEGUN_WORDS "%s", text);
    int64_t lasted_ms = json_get_int(notice, "until_ms", 0) - json_get_int(notice, "since_ms", 0);
    return text_format(OVER_WORDS "%s%s%s: %s", clock_duration_text(lasted_ms).text, ending ? ", because " : "",
                       ending ? ending : "", text);
}

/* "[web] problem: TEXT" */
static char *headline(json_object *notice, const char *host)
{
    const char *name = json_get_string(notice, "name"), *id = json_get_string(notice, "deployment_id");
    AUTO_FREE char *line = notice_line(notice);
    if (!line)
        return NULL;
    return id ? text_format("[%s] %s", name ? name : id, line) : text_format("[agent on %s] %s", host, line);
}

/* ---- For a webhook ---- */

/* Slack and Mattermost make links and mentions of "<…>". Mattermost also makes mentions of "@channel", and links and
 * images of "[…](…)". */
static void add_chat_text(struct buffer *buffer, const char *text)
{
    for (const char *at = text; *at; at++) {
        if (*at == '&' || *at == '<' || *at == '>')
            buffer_add(buffer, *at == '&' ? "&amp;" : *at == '<' ? "&lt;" : "&gt;");
        else if (*at == '@' && (at == text || !isalnum((unsigned char)at[-1])))
            buffer_add(buffer, "@" ZERO_WIDTH_SPACE);
        else if (*at == ']' && at[1] == '(')
            buffer_add(buffer, "]" ZERO_WIDTH_SPACE);
        else
            buffer_add_bytes(buffer, at, 1);
    }
}

char *notice_json(json_object *notice, const char *host)
{
    static const char *const copied[] = { "incident", "deployment_id", "name", "key" };
    AUTO_FREE char *id = notice_id(notice);
    AUTO_FREE char *line = headline(notice, host);
    AUTO_JSON json_object *body = id && line ? json_object_new_object() : NULL;
    if (!body)
        return NULL;
    AUTO_BUFFER struct buffer text = { 0 };
    add_chat_text(&text, line);
    bool is_over = notice_is_over(notice);
    int failed = text.failed || json_fill(body, JSON_TEXT("text", text.data), JSON_TEXT("id", id));
    for (size_t i = 0; i < ARRAY_COUNT(copied); i++)
        failed |= json_set_string(body, copied[i], json_get_string(notice, copied[i]));
    failed |= json_fill(body, JSON_TEXT("state", is_over ? "over" : "begun"),
                        JSON_TEXT("message", json_get_string(notice, "text")),
                        JSON_TEXT("since", time_of(notice, "since_ms").text),
                        JSON_TEXT("until", is_over ? time_of(notice, "until_ms").text : NULL), JSON_TEXT("host", host));
    return failed ? NULL : json_write(body, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
}

/* ---- As a mail ---- */

static void add_mail_text(struct buffer *text, json_object *notice, const char *host, const char *line)
{
    const char *id = json_get_string(notice, "deployment_id");
    buffer_printf(text, "%s\n\n", line);
    if (id)
        buffer_printf(text, "Deployment: %s\n", id);
    buffer_printf(text, "Agent on:   %s\nSince:      %s\n", host, time_of(notice, "since_ms").text);
    if (notice_is_over(notice))
        buffer_printf(text, "Until:      %s\n", time_of(notice, "until_ms").text);
    if (id && !notice_is_over(notice))
        buffer_printf(text, "\nTo see more:\n\n    memories status %s\n    memories events %s\n", id, id);
}

/* It has no From: sendmail adds the one that its administrator has set up. */
char *notice_mail(json_object *notice, const char *host, const char *address)
{
    AUTO_FREE char *id = notice_id(notice);
    AUTO_FREE char *line = headline(notice, host);
    if (!id || !line)
        return NULL;
    AUTO_BUFFER struct buffer text = { 0 };
    AUTO_BUFFER struct buffer mail = { 0 };
    add_mail_text(&text, notice, host, line);
    text_shorten(line, SUBJECT_BYTES_MAX);
    buffer_printf(&mail, "To: %s\n", address);
    mime_add_header(&mail, "Subject", line);
    mime_add_date(&mail, json_get_int(notice, notice_is_over(notice) ? "until_ms" : "since_ms", 0) / SECOND_MS);
    buffer_printf(&mail, "Message-ID: <%s@" ID_DOMAIN ">\n", id);
    const char *incident = json_get_string(notice, "incident");
    if (notice_is_over(notice))
        buffer_printf(&mail, "In-Reply-To: <%s.begun@" ID_DOMAIN ">\nReferences: <%s.begun@" ID_DOMAIN ">\n", incident,
                      incident);
    buffer_add(&mail, "Auto-Submitted: auto-generated\n"); /* RFC 3834: nobody's absence note answers it */
    mime_add_body(&mail, text.failed ? "" : text.data);
    return text.failed || mail.failed ? NULL : STEAL(mail.data);
}
