/* forms.h - recognises ids, addresses and secrets in a text by their form */
#ifndef OPERATIONS_TOOLS_TRIAL_FORMS_H
#define OPERATIONS_TOOLS_TRIAL_FORMS_H

#include <stdbool.h>
#include <stddef.h>

/* Each returns the length of what begins at `text`; 0: there is none. */

/* Letters of any script, digits, hyphens and underscores. */
size_t form_word(const char *text);
/* A GUID, or a number that is as long as those of accounts. */
size_t form_id(const char *text);
/* Of an id of EC2 only the prefix: "vpc-". */
size_t form_id_prefix(const char *text);
size_t form_ipv4(const char *text);
size_t form_ipv6(const char *text);
size_t form_email(const char *text);
size_t form_time(const char *text);
/* "shop", or "example.com:shop". */
size_t form_project(const char *text);
/* What stands between two slashes of a resource's path. */
size_t form_segment(const char *text);
/* A URL or an ARN. */
size_t form_locator(const char *text);
/* A host's name. Only its ending tells it from a permission, a key or a machine type, which have dots too. */
size_t form_host(const char *text);
/* A name with the quotes around it, unless it is that of a permission or of a request's field. */
size_t form_quoted(const char *text);
/* A percent-encoded character that is not a part of a word. */
size_t form_escape(const char *text);
/* A key, a token or user data. Nothing tells where these end, so it is the rest of the text. */
size_t form_secret(const char *text);
/* A long run of Base64. */
size_t form_blob(const char *text);

/* Whether a member or parameter with this name has a secret as its value. */
bool form_names_secret(const char *name);
/* Whether the name fits one of the patterns in a list that ends with NULL, whatever its case: "*state". */
bool form_matches(const char *name, const char *const *patterns);

#endif
