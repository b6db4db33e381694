/* secret_forms.h - recognizes a secret in another encoding: base64, hexadecimal, or another format of a private key */
#ifndef OPERATIONS_RECORD_SECRET_FORMS_H
#define OPERATIONS_RECORD_SECRET_FORMS_H

#include <json-c/json.h>

/* Begins with zeros. Both fields are arrays of binary strings. */
struct secret_forms {
    json_object *contents; /* each added content, and all that it decodes to */
    json_object *numbers;  /* the private number of each key among them, which all unencrypted formats contain */
};

/* 0 or MEMORIES_NO_MEMORY. */
int secret_forms_add(struct secret_forms *forms, const char *bytes, size_t count);
/* Whether they have a content or a private key in common. */
bool secret_forms_overlap(const struct secret_forms *one, const struct secret_forms *other);
/* The length of an element, without the line end that `echo` adds before a value is encoded. */
size_t secret_forms_bare_length(json_object *content);
void secret_forms_clear(struct secret_forms *forms);

#endif
