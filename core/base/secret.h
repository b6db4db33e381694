/* secret.h - "secret:db-password": a text in a configuration that stands for a secret */
#ifndef CORE_BASE_SECRET_H
#define CORE_BASE_SECRET_H

#define SECRET_NAME_BYTES_MAX 63

/* The secret's name in such a text; NULL if the text is not a reference. References with a slash mean the deployment's
 * own certificates and keys (operations/pki). */
const char *secret_name(const char *text);
/* Whether the text begins like a reference. */
bool secret_looks_like_one(const char *text);
/* A name has letters, digits, `_`, `.` and `-`, begins with a letter or digit, and is at most 63 characters long. */
bool secret_is_name(const char *name);

/* "%{secret:NAME}" or "%{secret:NAME:url}" inside a text. */
struct secret_insert {
    const char *begin, *end;
    char name[SECRET_NAME_BYTES_MAX + 1]; /* "": it only begins like one */
    bool is_for_url;
};
/* Finds the first one from insert->end on, and passes over each "%%". */
bool secret_next_insert(struct secret_insert *insert);

/* Values are kept as {name: value}, in the form for variables and arguments. If the content of a file has to be another
 * one, with its line end for example, it stands beside it under this key, which is no name. null there: the bytes that
 * were given can't be the content of a file. */
#define SECRET_CONTENT_SUFFIX "/content"
struct secret_key {
    char text[SECRET_NAME_BYTES_MAX + sizeof SECRET_CONTENT_SUFFIX];
};
struct secret_key secret_content_key(const char *name);

#endif
