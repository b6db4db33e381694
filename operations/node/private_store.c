/* private_store.c - the documents that only root reads on a node, see private_store.h */
#include "operations/node/private_store.h"

#include <string.h>
#include <sys/param.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/node/node_command.h"
#include "operations/session/resources.h"

#define TIMEOUT_MS 10000
#define TIMEOUT_MIN_MS 2000
#define TIMEOUT_SHARE 12          /* three silent nodes take a quarter of a command's time limit */
#define MARK "memories-document:" /* a login shell may print other text before it */

/* A login begins in the data directory. These are the layouts of sdk/kit/machine/layout.c, and of `local`. */
#define ENTER_CONFIGURATION                       \
    "stem=${PWD#/var/lib/}; stem=${stem%/data}\n" \
    "case $stem in */*) cd ../config ;; *) cd \"/etc/$stem\" ;; esac\n"

static const char read_script[] =
    ENTER_CONFIGURATION "printf " MARK "\n"
                        "if [ -s \"shipping/private/$1\" ]; then cat \"shipping/private/$1\"; else echo {}; fi\n";

static const char certificates_script[] =
    ENTER_CONFIGURATION "printf '" MARK "['\n"
                        "for file in shipping/certificates/*.json; do\n"
                        "    if [ -s \"$file\" ]; then cat \"$file\"; echo ,; fi\n"
                        "done\n"
                        "echo '{}]'\n";

static const char write_script[] =
    ENTER_CONFIGURATION "umask 022; mkdir -p -m 700 shipping/private; cd shipping/private\n"
                        "umask 077; printf %s \"$2\" >\"$1.new\"; sync \"$1.new\"; mv \"$1.new\" \"$1\"\n";

static int64_t limit_ms(const struct session *session)
{
    int64_t share_ms = MAX(session->options.timeout_ms / TIMEOUT_SHARE, TIMEOUT_MIN_MS);
    return session->options.timeout_ms ? MIN(share_ms, TIMEOUT_MS) : TIMEOUT_MS;
}

static int run(struct session *session, json_object *node, const char *const *words, struct buffer *output,
               memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    const struct node_command command = {
        .node = resource_node(node),
        .resources = resources,
        .words = words,
        .trust = login_is_new_machine(session, node) ? EXEC_NEW_MACHINE : EXEC_KNOWN_MACHINE,
        .is_optional = true,
        .doing = "access the node's configuration directory",
        .output = output,
        .timeout_ms = limit_ms(session),
    };
    return resources ? node_command_run(session, &command, error) : MEMORIES_FAILED;
}

static json_object *read_document(struct session *session, json_object *node, const char *const *words)
{
    AUTO_BUFFER struct buffer output = { 0 };
    if (run(session, node, words, &output, NULL) || !buffer_text(&output))
        return NULL;

    const char *mark = strstr(buffer_text(&output), MARK);
    return mark ? json_tokener_parse(mark + strlen(MARK)) : NULL;
}

json_object *private_store_read(struct session *session, json_object *node, const char *name)
{
    return read_document(session, node, (const char *const[]){ "sh", "-ec", read_script, "sh", name, NULL });
}

json_object *private_store_read_certificates(struct session *session, json_object *node)
{
    return read_document(session, node, (const char *const[]){ "sh", "-ec", certificates_script, NULL });
}

int private_store_write(struct session *session, json_object *node, const char *name, json_object *document,
                        memories_error **error)
{
    AUTO_FREE char *text = json_text(document);
    const char *const words[] = { "sh", "-ec", write_script, "sh", name, text, NULL };
    return text ? run(session, node, words, NULL, error) : error_no_memory(error);
}
