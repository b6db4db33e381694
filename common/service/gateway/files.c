/* files.c - fills the gateway's directory with what HAProxy reads, see files.h */
#include "common/service/gateway/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/resource.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/service/gateway/configuration.h"
#include "common/service/support/failure.h"

#define NAME_BYTES 64

static int write_errors(const char *directory, struct problem *problem)
{
    for (size_t i = 0; policy_error_status(i); i++) {
        AUTO_BUFFER struct buffer answer = { 0 };
        char name[NAME_BYTES];
        snprintf(name, sizeof name, ERROR_FILE, policy_error_status(i));
        policy_write_error(&answer, i);
        if (haproxy_write_file(directory, name, &answer, problem))
            return problem->status;
    }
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
    if ((unlinkat(directory, name, 0) && errno != ENOENT) || symlinkat(target, directory, name))
        return FAIL(problem, "can't link the gateway's %s: %m", name);
    return 0;
}

static int link_identity(int directory, const char *name, struct gateway_identity identity, struct problem *problem)
{
    char key_name[NAME_BYTES + sizeof KEY_SUFFIX];
    snprintf(key_name, sizeof key_name, "%s" KEY_SUFFIX, name);
    if (link_file(directory, name, identity.certificate, problem))
        return problem->status;
    return link_file(directory, key_name, identity.key, problem);
}

static int link_files(int directory, const struct gateway_settings *settings, struct problem *problem)
{
    if (link_identity(directory, CERTIFICATE_FILE, settings->identity, problem) ||
        link_identity(directory, SITE_CERTIFICATE_FILE, settings->site, problem))
        return problem->status;
    for (size_t i = 0; i < GATEWAY_TUNNELS_MAX; i++) {
        char client[NAME_BYTES], authority[NAME_BYTES];
        snprintf(client, sizeof client, CLIENT_CERTIFICATE_FILE, i);
        snprintf(authority, sizeof authority, AUTHORITY_FILE, i);
        if (link_identity(directory, client, settings->tunnels[i].client, problem) ||
            link_file(directory, authority, settings->tunnels[i].authority, problem))
            return problem->status;
    }
    return 0;
}

int files_prepare(const struct gateway_settings *settings, struct problem *problem)
{
    AUTO_BUFFER struct buffer configuration = { 0 };
    AUTO_BUFFER struct buffer tokens = { 0 };
    AUTO_FD int directory = open(settings->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    struct rlimit open_files;
    if (directory < 0 || getrlimit(RLIMIT_NOFILE, &open_files))
        return FAIL(problem, "can't prepare %s for the gateway: %m", settings->directory);
    if (open_files.rlim_max < OPEN_FILES_MIN)
        return FAIL(problem, "the gateway needs %d open files: raise the limit (ulimit -Hn)", OPEN_FILES_MIN);
    AUTO_FREE char *hosts = fs_read(AT_FDCWD, "/etc/hosts", SIZE_MAX, NULL);
    const struct circumstances circumstances = {
        .threads = haproxy_count_threads(),
        .open_files = open_files.rlim_max,
        .hosts = hosts ? hosts : "",
    };
    configuration_write(&configuration, settings, &circumstances);
    policy_write_tokens(&tokens, settings->tokens);
    if (link_files(directory, settings, problem) || write_errors(settings->directory, problem) ||
        haproxy_write_file(settings->directory, TOKENS_FILE, &tokens, problem))
        return problem->status;
    return haproxy_write_file(settings->directory, CONFIGURATION_FILE, &configuration, problem);
}
