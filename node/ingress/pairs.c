/* pairs.c - chooses, writes and renews certificates; see pairs.h */
#include "node/ingress/pairs.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/gateway/haproxy.h"
#include "common/service/program/daemon.h"
#include "common/service/support/problem.h"
#include "node/ingress/site_rules.h"
#include "node/ingress/stats.h"

#define DEFAULT_PAIR_FILE "default.pem"
#define NAME_PAIR_FILE "name-%zu.pem"
#define TRIED_PAIR_FILE "tried.pem"
#define FILE_NAME_BYTES 32
#define FILES_MAX (GATEWAY_ROUTES_MAX + 1 + GATEWAY_NAMES_MAX)
#define COMMAND_BYTES_MAX 15000 /* it has to fit one buffer of HAProxy */
#define PAIR_REQUIREMENTS                                                                                   \
    "the certificate must be PEM, with its matching key and without a password; see the gateway's log for " \
    "details"

static const char refused[] = "HAProxy rejects the certificate: " PAIR_REQUIREMENTS;

struct pair_file {
    char name[FILE_NAME_BYTES];
    const char *text;
    unsigned public_port; /* 0 for those of the sites */
};

static int start_with_pair(struct haproxy *haproxy, const struct site_name *name, struct problem *problem)
{
    static const char configuration[] = "global\n    maxconn 16\n    nbthread 1\n"
                                        "defaults\n    timeout client 1m\n"
                                        "frontend trial\n    bind unix@trial.sock ssl crt " TRIED_PAIR_FILE "\n";
    return FIRST_FAILURE(haproxy_write_text(haproxy->directory, TRIED_PAIR_FILE, name->wanted, problem),
                         haproxy_write_text(haproxy->directory, CONFIGURATION_FILE, configuration, problem),
                         haproxy_start(haproxy, NULL, 0, problem));
}

/* Loads the name's wanted pair in an HAProxy of its own: the one for all sites would not start with a bad pair, and a
 * running 3.0 may drop a client's connection when it refuses one. A refusal is a fault of the name, and no failure. */
static int validate_pair(const char *program, struct site_name *name, struct problem *problem)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK))
        return FAIL(problem, "can't open a pipe: %m");
    AUTO_FD int reading = ends[0], writing = ends[1];
    struct scratch scratch = { 0 };
    struct haproxy haproxy = { .program = program, .directory = scratch.path, .messages = writing };
    bool has_started = !scratch_ensure(&scratch, problem) && !start_with_pair(&haproxy, name, problem);
    haproxy_kill(&haproxy);
    scratch_remove(&scratch);
    if (has_started)
        return 0;
    char messages[PIPE_BUF] = "";
    if (read(reading, messages, sizeof messages - 1) > 0)
        fputs(messages, stderr);
    if (!strstr(messages, TRIED_PAIR_FILE))
        return problem->status;
    name->fault = refused;
    return 0;
}

/* Returns whether one of the other names wants the same pair, and copies its result then. */
static bool reuse_validation(struct site_name *name, const struct site_name *others, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (others[i].wanted && !strcmp(others[i].wanted, name->wanted)) {
            name->fault = others[i].fault ? refused : NULL;
            return true;
        }
    }
    return false;
}

int pairs_choose(const char *program, struct settings *settings, const struct settings *former, struct problem *problem)
{
    for (size_t i = 0; i < settings->sites.name_count; i++) {
        struct site_name *name = &settings->sites.names[i];
        const struct site_name *was = sites_find_name(&former->sites, name->name);
        if (!name->is_own)
            name->wanted = acme_find_pair(&settings->acme, name->name);
        bool is_new = name->wanted && !name->fault && !reuse_validation(name, settings->sites.names, i) &&
                      !reuse_validation(name, former->sites.names, former->sites.name_count);
        if (is_new && validate_pair(program, name, problem))
            return problem->status;
        if (name->wanted && !name->fault)
            name->pair = name->wanted;
        else if (was && was->pair && !(name->pair = arena_copy(&settings->arena, was->pair, strlen(was->pair))))
            return problem_no_memory(problem);
    }
    return 0;
}

bool pairs_have_fault(const struct sites *sites, struct problem *problem)
{
    for (const struct site_name *name = sites->names; name < sites->names + sites->name_count; name++)
        if (name->fault)
            return FAIL(problem, "the certificate of %s is not in use: %s", name->name, name->fault);
    return false;
}

static struct pair_file file_of_name(const struct sites *sites, size_t index)
{
    struct pair_file file = { .text = sites->names[index].pair ? sites->names[index].pair : sites->default_pair };
    snprintf(file.name, sizeof file.name, NAME_PAIR_FILE, index);
    return file;
}

static size_t list_files(const struct settings *settings, struct pair_file files[FILES_MAX])
{
    size_t count = 0;
    array_each(settings->routes, settings->route_count, route) {
        if (!route->certificate)
            continue;
        files[count] = (struct pair_file){ .text = route->certificate, .public_port = route->public_port };
        snprintf(files[count++].name, FILE_NAME_BYTES, ROUTE_PAIR_FILE, route->id);
    }
    if (settings->sites.default_pair)
        files[count++] = (struct pair_file){ .name = DEFAULT_PAIR_FILE, .text = settings->sites.default_pair };
    for (size_t i = 0; i < settings->sites.name_count; i++)
        files[count++] = file_of_name(&settings->sites, i);
    return count;
}

static uint64_t digest_of(const struct site_name *name)
{
    return name->pair ? fnv1a_64(FNV1A_64_START, name->pair, strlen(name->pair)) : 0;
}

/* The first line is for unknown names. With filters, the names within a certificate don't count. */
static int write_list(const char *directory, const struct sites *sites, struct problem *problem)
{
    AUTO_BUFFER struct buffer list = { 0 };
    buffer_add(&list, DEFAULT_PAIR_FILE " !*\n");
    for (size_t i = 0; i < sites->name_count; i++)
        buffer_printf(&list, NAME_PAIR_FILE " %s %s.\n", i, sites->names[i].name, sites->names[i].name);
    return haproxy_write_file(directory, SITE_PAIRS_FILE, &list, problem);
}

int pairs_write(const char *directory, const struct settings *settings, struct loaded_pairs *loaded,
                struct problem *problem)
{
    struct pair_file files[FILES_MAX];
    for (size_t i = list_files(settings, files); i--;)
        if (haproxy_write_text(directory, files[i].name, files[i].text, problem))
            return problem->status;
    for (size_t i = 0; i < settings->sites.name_count; i++)
        loaded->digests[i] = digest_of(&settings->sites.names[i]);
    if (settings->fallback_authority &&
        haproxy_write_text(directory, FALLBACK_AUTHORITY_FILE, settings->fallback_authority, problem))
        return problem->status;
    return write_list(directory, &settings->sites, problem);
}

void pairs_remove(const char *directory, const struct settings *settings)
{
    struct pair_file files[FILES_MAX];
    char path[PATH_MAX];
    for (size_t i = list_files(settings, files); i--;)
        if (snprintf(path, sizeof path, "%s/%s", directory, files[i].name) < PATH_MAX)
            unlink(path);
}

void pairs_explain_failure(const struct settings *settings, const char *messages, struct problem *problem)
{
    struct pair_file files[FILES_MAX];
    if (strstr(messages, DEFAULT_PAIR_FILE))
        FAIL(problem, "HAProxy rejects the default certificate of the sites: " PAIR_REQUIREMENTS);
    for (size_t i = list_files(settings, files); i--;)
        if (files[i].public_port && strstr(messages, files[i].name))
            FAIL(problem, "HAProxy rejects the certificate of port %u: " PAIR_REQUIREMENTS, files[i].public_port);
    /* Last, because HAProxy 2.4 also names sound certificates, in warnings. */
    if (strstr(messages, FALLBACK_AUTHORITY_FILE))
        FAIL(problem, "HAProxy rejects the setting `fallback_authority`: it must contain certificates in PEM format");
}

static bool run_and_expect(const char *directory, const struct buffer *command, const char *words)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    struct problem problem;
    return !command->failed && command->length <= COMMAND_BYTES_MAX &&
           !runtime_run(directory, &answer, &problem, "%s", command->data) && answer.length &&
           strstr(answer.data, words);
}

/* An empty line would end the pair, and what follows would be taken for commands. */
static bool send_pair(const char *directory, const struct pair_file *file)
{
    AUTO_BUFFER struct buffer command = { 0 };
    buffer_printf(&command, "set ssl cert %s <<\n", file->name);
    for (const char *line = file->text; *(line += strspn(line, " \t\r\n"));) {
        int length = (int)strcspn(line, "\r\n");
        buffer_printf(&command, "%.*s\n", length, line);
        line += length;
    }
    return run_and_expect(directory, &command, "Transaction ");
}

static bool renew_name(const char *directory, const struct sites *sites, size_t index)
{
    AUTO_BUFFER struct buffer commit = { 0 };
    AUTO_BUFFER struct buffer mark = { 0 };
    const struct site_name *name = &sites->names[index];
    struct pair_file file = file_of_name(sites, index);
    buffer_printf(&commit, "commit ssl cert %s", file.name);
    buffer_printf(&mark, "set map " SITE_NAMES_FILE " %s %d", name->name, name->pair != NULL);
    return send_pair(directory, &file) && run_and_expect(directory, &commit, "Success!") &&
           run_and_expect(directory, &mark, "\n");
}

bool pairs_renew(const char *directory, const struct sites *sites, struct loaded_pairs *loaded)
{
    for (size_t i = 0; i < sites->name_count; i++) {
        uint64_t digest = digest_of(&sites->names[i]);
        if (digest != loaded->digests[i] && !renew_name(directory, sites, i))
            return false;
        loaded->digests[i] = digest;
    }
    return true;
}
