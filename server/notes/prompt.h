/* prompt.h - finds the question in the messages of a chat, and puts notes before it as quoted data */
#ifndef SERVER_NOTES_PROMPT_H
#define SERVER_NOTES_PROMPT_H

#include "server/notes/note.h"

#define PROMPT_NOTES_BYTES_MAX ((size_t)8 << 10) /* half of the context of a small model */
#define PROMPT_IDS_BYTES_MAX ((size_t)4 << 10)   /* a header that proxies and clients take */

/* At first all zero. Check its buffers for failure. */
struct prompt {
    struct json_span messages;
    const char *content;    /* where that of the user's last message begins in them: a quote or a bracket */
    struct buffer question; /* its text */
    struct buffer notes;    /* a line for each */
    struct buffer ids;      /* JSON strings in ASCII, with commas between them */
};

void prompt_clear(struct prompt *prompt);
#define AUTO_PROMPT __attribute__((cleanup(prompt_clear)))

/* `messages` is valid JSON, and has to last as long as the prompt. */
int prompt_read(struct prompt *prompt, struct json_span messages, struct problem *problem);
/* Does nothing if the note does not fit, even without its place. */
void prompt_add_note(struct prompt *prompt, const struct note *note);
/* Adds the messages with the notes. */
void prompt_write(const struct prompt *prompt, struct buffer *messages);

#endif
