/*
 * anonymous.h - texts without what identifies an account or a person, for reports that others read
 *
 * Ids, projects, e-mail addresses and IP addresses are recognised by their form. Names have no form, so the first use
 * of a word decides: what memories has sent first is its own and stays, and what the cloud has said first is replaced,
 * in later requests too. A substitute has the form of the original and is the same each time. It is derived from a
 * random key that is never written, so nobody can test a guess.
 */
#ifndef OPERATIONS_TOOLS_TRIAL_ANONYMOUS_H
#define OPERATIONS_TOOLS_TRIAL_ANONYMOUS_H

#include <json-c/json.h>
#include <stddef.h>

/* What a text is, and so which of its words are replaced besides those with a form. */
enum anonymous_kind {
    ANONYMOUS_TERM,     /* the cloud's vocabulary, such as a state or a machine type: none */
    ANONYMOUS_SENT,     /* a value from memories: those that were replaced before */
    ANONYMOUS_PROSE,    /* a sentence from memories: hosts, names in single quotes, and those replaced before */
    ANONYMOUS_MESSAGE,  /* a sentence from the cloud: also new names in quotes, paths, URLs and ARNs */
    ANONYMOUS_RECEIVED, /* a value from the cloud: all new ones but numbers and times */
    ANONYMOUS_TAG,      /* a value that users are free to choose: all new ones */
    ANONYMOUS_ACCOUNT,  /* the name of an account or project: all */
    ANONYMOUS_SECRET,   /* the whole text becomes "omitted-" and a number that is the same for equal texts */
};

/* The substitutes of one report, in bounded memory. For one thread at a time. NULL without memory. */
struct anonymous *anonymous_new(void);
void anonymous_free(struct anonymous *anonymous);

/* Adds fixed substitutes: {text: what stands in its place}. 0 or MEMORIES_NO_MEMORY. */
int anonymous_add_fixed(struct anonymous *anonymous, json_object *fixed);

/* The names that were replaced so far are also replaced within those that memories derives from them, such as
 * "payroll-us-west-2a". 0 or MEMORIES_NO_MEMORY. */
int anonymous_replace_as_stems(struct anonymous *anonymous);

/* New string; NULL without memory. */
char *anonymous_text(struct anonymous *anonymous, const char *text, enum anonymous_kind kind);

/* anonymous_document.c: a copy of the same shape, in which a member's name tells what its texts are. kind: of texts
 * whose member says nothing else: SENT for a request, RECEIVED for a reply, TERM for a public catalog, PROSE for the
 * report itself. New reference; NULL without memory, and for NULL. */
json_object *anonymous_document(struct anonymous *anonymous, json_object *document, enum anonymous_kind kind);

/* ---- forms.c: recognises ids, addresses and secrets in a text by their form ---- */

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
