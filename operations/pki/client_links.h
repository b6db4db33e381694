/* client_links.h - a deployment's client files under the names that Docker's clients look for */
#ifndef OPERATIONS_PKI_CLIENT_LINKS_H
#define OPERATIONS_PKI_CLIENT_LINKS_H

#include <json-c/json.h>

#include <memories/memories.h>

/* Makes the directory "docker" beside those files, unless it is there, with links to them: ca.pem, cert.pem and
 * key.pem. So no key is copied, and a renewed one is found. files: as secrets_client_files has them. A new string: the
 * directory. */
char *client_links_make(json_object *files, memories_error **error);

#endif
