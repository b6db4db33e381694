/* key.h - keeps a model's key out of what its endpoint says */
#ifndef SERVER_WORKER_MODELS_KEY_H
#define SERVER_WORKER_MODELS_KEY_H

#include "common/base/buffer.h"
#include "common/service/json/json_reader.h"

/* Whether it is a word such as "EMPTY" or "anything", for an endpoint that needs no key. Answers may have that too. */
bool key_is_placeholder(const char *key);

/* Each adds the text with "[key]" in place of the key, which may be NULL. */
void key_hide_in_text(struct buffer *buffer, struct json_span text, const char *key);
/* In the strings of valid JSON, however they are escaped. All else stays as it is written. */
void key_hide_in_json(struct buffer *buffer, struct json_span json, const char *key);

#endif
