/* files.c - fills the gateway's directory with what HAProxy reads, see configuration.h */
#include "common/service/gateway/configuration.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/resource.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/text.h"

#define NAME_BYTES 64
#define PEM_BYTES_MAX (1 << 20)

static int write_errors(const char *directory, struct problem *problem)
{
    for (size_t i = 0; policy_error_status(i); i++) {
        AUTO_BUFFER struct buffer answer = { 0 };
        const char *name = SHORT_TEXT(NAME_BYTES, ERROR_FILE, policy_error_status(i));
        policy_write_error(&answer, i);
        if (haproxy_write_file(directory, name, &answer, problem))
            return problem->status;
    }
    return 0;
}

static int replace_link(int directory, const char *name, const char *target, struct problem *problem)
{
    if ((unlinkat(directory, name, 0) && errno != ENOENT) || symlinkat(target, directory, name))
        return FAIL(problem, "can't link the gateway's %s: %m", name);
    return 0;
}

/* `path` may be NULL. */
static int link_file(int directory, const char *name, const char *path, struct problem *problem)
{
    if (!path)
        return 0;
    AUTO_FREE char *target = realpath(path, NULL);
    if (!target || access(target, R_OK))
        return FAIL(problem, "can't read %s: %m", path);
    return replace_link(directory, name, target, problem);
}

static int append_pem(int joined, const char *path, struct problem *problem)
{
    size_t length = 0;
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    AUTO_FREE char *text = fd < 0 ? NULL : read_to_end(fd, PEM_BYTES_MAX, &length);
    if (!text)
        return FAIL(problem, "can't read %s: %m", path);
    bool has_failed = write_all(joined, text, length) || write_all(joined, "\n", 1);
    explicit_bzero(text, length);
    return has_failed ? FAIL(problem, "can't pass %s to the gateway: %m", path) : 0;
}

static int link_apart(int directory, const char *name, struct gateway_identity identity, struct problem *problem)
{
    const char *key_name = SHORT_TEXT(NAME_BYTES + sizeof KEY_SUFFIX, "%s" KEY_SUFFIX, name);
    return FIRST_FAILURE(link_file(directory, name, identity.certificate, problem),
                         link_file(directory, key_name, identity.key, problem));
}

/* With OpenSSL 3, HAProxy 2.4 refuses a certificate whose key is in another file. So the two are joined in memory,
 * unless there is no /proc by which it could open that. */
static int link_identity(int directory, const char *name, struct gateway_identity identity, int *joined,
                         struct problem *problem)
{
    if (!identity.certificate || !identity.key || !strcmp(identity.certificate, identity.key) ||
        access("/proc/self/fd", F_OK))
        return link_apart(directory, name, identity, problem);
    if ((*joined = memory_file_new("")) < 0)
        return FAIL(problem, "can't pass %s to the gateway: %m", identity.key);
    if (append_pem(*joined, identity.certificate, problem) || append_pem(*joined, identity.key, problem))
        return problem->status;
    const char *target = SHORT_TEXT(sizeof "/proc/self/fd/-2147483648", "/proc/self/fd/%d", *joined);
    return replace_link(directory, name, target, problem);
}

static int link_files(int directory, const struct gateway_settings *settings, int *joined, struct problem *problem)
{
    if (link_identity(directory, CERTIFICATE_FILE, settings->identity, joined++, problem) ||
        link_identity(directory, SITE_CERTIFICATE_FILE, settings->site, joined++, problem))
        return problem->status;
    for (size_t i = 0; i < GATEWAY_TUNNELS_MAX; i++) {
        const char *authority = SHORT_TEXT(NAME_BYTES, AUTHORITY_FILE, i);
        if (link_identity(directory, SHORT_TEXT(NAME_BYTES, CLIENT_CERTIFICATE_FILE, i), settings->tunnels[i].client,
                          joined++, problem) ||
            link_file(directory, authority, settings->tunnels[i].authority, problem))
            return problem->status;
    }
    return 0;
}

int files_prepare(const struct gateway_settings *settings, int inherited[FILES_INHERITED_MAX], struct problem *problem)
{
    for (size_t i = 0; i < FILES_INHERITED_MAX; i++)
        inherited[i] = -1;
    AUTO_BUFFER struct buffer configuration = { 0 };
    AUTO_BUFFER struct buffer tokens = { 0 };
    AUTO_FD int directory = open(settings->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    struct rlimit open_files;
    if (directory < 0 || getrlimit(RLIMIT_NOFILE, &open_files))
        return FAIL(problem, "can't prepare %s for the gateway: %m", settings->directory);
    if (open_files.rlim_max < OPEN_FILES_MIN)
        return FAIL(problem, "the gateway needs a limit of at least %d open files: raise the hard limit (ulimit -Hn)",
                    OPEN_FILES_MIN);
    AUTO_FREE char *hosts = fs_read(AT_FDCWD, "/etc/hosts", SIZE_MAX, NULL);
    const struct circumstances circumstances = {
        .threads = haproxy_count_threads(),
        .open_files = open_files.rlim_max,
        .hosts = hosts ? hosts : "",
    };
    configuration_write(&configuration, settings, &circumstances);
    policy_write_tokens(&tokens, settings->tokens);
    if (link_files(directory, settings, inherited, problem) || write_errors(settings->directory, problem) ||
        haproxy_write_file(settings->directory, TOKENS_FILE, &tokens, problem))
        return problem->status;
    return haproxy_write_file(settings->directory, CONFIGURATION_FILE, &configuration, problem);
}
