/* lego.c - runs lego 4 or 5 in a directory that lasts for one order, see renewer.h */
#include "node/acme/renewer.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "common/base/child.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/service/program/daemon.h"

#define OUTPUT_BYTES_MAX (1 << 20)
#define QUESTION_TIMEOUT_MS 30000
#define ORDER_TIMEOUT_MS 120000
#define TIMEOUT_FOR_A_NAME_MS 15000 /* lego has them validated one after the other */
/* For the authority to sign. A certificate that comes later is lost, but counts for the rate limits. */
#define ISSUANCE_TIMEOUT_S "90"

#define ERROR_TYPE "urn:ietf:params:acme:error:" /* RFC 8555, section 6.7 */
#define VALIDATED "Validations succeeded"

#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

static const char *const passed_variables[] = { "HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy", "SSL_CERT_FILE" };

struct run {
    const atomic_int *cancel;
    int64_t timeout_ms;
    char *environment[ARRAY_COUNT(passed_variables) + 4];
    size_t variable_count;
    struct buffer output;
    struct child_result result;
};

static void run_clear(struct run *run)
{
    while (run->variable_count)
        free(run->environment[--run->variable_count]);
    buffer_clear(&run->output);
}

#define AUTO_RUN __attribute__((cleanup(run_clear)))

/* The input is for the one question that no option answers: that of `accounts keyrollover`. */
static bool execute(struct run *run, const char *const *arguments)
{
    static const char yes[] = "Y\n";
    const struct child child = {
        .arguments = arguments,
        .given = yes,
        .given_bytes = strlen(yes),
        .output = &run->output,
        .output_bytes_max = OUTPUT_BYTES_MAX,
        .cancel = run->cancel,
        .timeout_ms = run->timeout_ms,
        .environment = run->environment,
        .joins_errors = true,
        .is_unattended = true,
    };
    buffer_clear(&run->output);
    return !child_run(&child, &run->result) && run->result.end == CHILD_WELL;
}

static const char *output_of(const struct run *run)
{
    return run->output.data ? run->output.data : "";
}

static const char *describe_end(const struct run *run)
{
    return run->result.start_error ? strerror(run->result.start_error) : run->result.how;
}

/* ---- The program ---- */

/* Debian's build calls itself "dev". Version 5 has moved the options of an order from the program to `run`. */
static int find_version(struct run *run, const char *program)
{
    int major;
    if (sscanf(output_of(run), "lego version %3d.", &major) == 1 ||
        sscanf(output_of(run), "lego version v%3d.", &major) == 1)
        return major;
    if (execute(run, WORDS(program, "--help")) && strstr(output_of(run), "--http.webroot"))
        return 4;
    return execute(run, WORDS(program, "run", "--help")) && strstr(output_of(run), "--http.webroot") ? 5 : 0;
}

bool lego_find(struct lego *lego, const atomic_int *cancel, struct diagnosis *diagnosis)
{
    static const char *const places[] = { "lego", "/usr/bin/lego", "/usr/local/bin/lego" };
    AUTO_RUN struct run run = { .cancel = cancel, .timeout_ms = QUESTION_TIMEOUT_MS };
    *lego = (struct lego){ 0 };
    for (size_t i = 0; i < ARRAY_COUNT(places) && !lego->program; i++)
        if (child_is_found(places[i]))
            lego->program = places[i];
    if (!lego->program)
        return diagnosis_set(diagnosis, CAUSE_CLIENT,
                             "the ACME client lego is not installed on the node: apt-get install lego");
    if (!execute(&run, WORDS(lego->program, "--version")))
        return diagnosis_set(diagnosis, CAUSE_CLIENT,
                             "the ACME client lego does not run on the node (%s): apt-get install --reinstall lego",
                             describe_end(&run));
    lego->major_version = find_version(&run, lego->program);
    if (lego->major_version != 4 && lego->major_version != 5)
        return diagnosis_set(diagnosis, CAUSE_CLIENT,
                             "the ACME client lego on the node is neither version 4 nor 5: install one of these "
                             "versions, or upgrade memories");
    return true;
}

/* ---- Its output ---- */

static const char *find_last(const char *text, const char *part)
{
    const char *last = NULL;
    for (; (text = strstr(text, part)); text++)
        last = text;
    return last;
}

/* The last entry of the log, which may have several lines, without its date. */
static const char *find_last_entry(const char *output)
{
    static const char error_of_5[] = "level=ERROR msg=Error error=";
    const char *entry = find_last(output, error_of_5);
    if (entry)
        return entry + strlen(error_of_5);
    entry = output;
    for (const char *line = output; *line; line = strchrnul(line, '\n'), line += *line == '\n') {
        char head[sizeof "2006/01/02 15:04:05 "] = "";
        memcpy(head, line, strnlen(line, sizeof head - 1));
        if (!fnmatch("2*/*/* *:*:* ", head, 0))
            entry = line + strlen(head);
    }
    return entry;
}

/* `error` is the type, " :: " and the authority's words. */
static void explain_refusal(const char *error, struct diagnosis *diagnosis)
{
    static const struct {
        const char *type;
        enum cause cause;
        const char *meaning;
    } refusals[] = {
        { "connection", CAUSE_PORT,
          "can't reach port 80: open the port to the whole internet, in every firewall in front of the node" },
        { "dns", CAUSE_DNS, "can't resolve the domain name: check the domain's public name servers" },
        { "unauthorized", CAUSE_AUTHORITY,
          "could not validate the domain: check that no other server responds on port 80 "
          "of the domain" },
        { "caa", CAUSE_AUTHORITY,
          "is not allowed to issue certificates for the domain: allow this certificate authority in "
          "the domain's CAA records" },
        { "rateLimited", CAUSE_AUTHORITY,
          "refuses the certificate order for now, because one of its rate limits was reached" },
        { "invalidContact", CAUSE_AUTHORITY, "rejects the email address: set a valid address in network.acme.email" },
        { "rejectedIdentifier", CAUSE_AUTHORITY,
          "does not issue certificates for this kind of domain name: use a name in a domain that you "
          "own" },
        { "serverInternal", CAUSE_AUTHORITY, "is unavailable, and the certificate order will be retried" },
        { "", CAUSE_AUTHORITY, "refuses" },
    };
    size_t i = 0;
    while (strncmp(error, refusals[i].type, strlen(refusals[i].type)))
        i++;
    diagnosis_set(diagnosis, refusals[i].cause, "the certificate authority %s. Its response: %s", refusals[i].meaning,
                  error);
}

enum outcome lego_judge_failure(const char *output, struct diagnosis *diagnosis)
{
    const char *entry = find_last_entry(output), *error = strstr(entry, ERROR_TYPE);
    if (strstr(entry, "requires External Account Binding") || strstr(entry, ERROR_TYPE "externalAccountRequired"))
        diagnosis_set(diagnosis, CAUSE_AUTHORITY,
                      "the certificate authority requires external account binding, which is not supported: choose "
                      "another network.acme.directory, or give the site a `certificate`");
    else if (error)
        explain_refusal(error + strlen(ERROR_TYPE), diagnosis);
    else if (strstr(entry, "x509: "))
        diagnosis_set(diagnosis, CAUSE_AUTHORITY,
                      "the node does not trust the certificate authority's server: check network.acme.root, the "
                      "package ca-certificates and the node's clock. The ACME client lego says: %s",
                      entry);
    else if (strstr(entry, "get directory"))
        diagnosis_set(diagnosis, CAUSE_AUTHORITY,
                      "can't reach the certificate authority: check network.acme.directory, and that the node may "
                      "connect to it. The ACME client lego says: %s",
                      entry);
    else
        diagnosis_set(diagnosis, CAUSE_AUTHORITY, "the certificate order failed. The ACME client lego says: %s", entry);
    bool is_refused = strstr(entry, "acme: error: 4") && !strstr(entry, "badNonce");
    if (strstr(output, VALIDATED))
        return is_refused ? OUTCOME_REFUSED : OUTCOME_UNKNOWN;
    return strstr(output, "Obtaining ") && (is_refused || strstr(output, " solve")) ? OUTCOME_REFUSED : OUTCOME_UNSENT;
}

/* lego puts a name that has failed behind a bracket, and Let's Encrypt one that it rejects in quotes. After the
 * validations lego lists all names, so that only the authority's words count: "While processing CAA for NAME:". */
bool lego_blames(const char *output, const char *name)
{
    const char *entry = find_last_entry(output), *openers = strstr(output, VALIDATED) ? " \"" : "[\"";
    if (strstr(entry, "already issued")) /* the limit of a whole domain, which no smaller order escapes */
        return false;
    for (const char *at = entry; (at = strstr(at, name)); at++)
        if (at > entry && strchr(openers, at[-1]) && strchr("]:\"\\", at[strlen(name)]))
            return true;
    return false;
}

/* ---- An order ---- */

struct work_files {
    struct scratch scratch;
    char request[PATH_MAX], root[PATH_MAX], account_key[PATH_MAX];
};

/* Returns 0 or a value of errno, as the next two do. */
static int put_file(const char *directory, const char *name, const char *text, char path[PATH_MAX])
{
    if (snprintf(path, PATH_MAX, "%s/%s", directory, name) >= PATH_MAX)
        return ENAMETOOLONG;
    int error = fs_make_directory(directory, 0700, 0, NULL);
    return error ? error : fs_replace(path, text, strlen(text), FS_OWNER_ONLY, FS_SOLE_WRITER, NULL);
}

static int put_account(const struct lego *lego, const struct acme_settings *settings, struct work_files *place)
{
    const char *authority = settings->directory + strlen("https://");
    char host[NAME_MAX + 1], path[PATH_MAX];
    snprintf(host, sizeof host, "%.*s", (int)strcspn(authority, "/?#"), authority);
    for (char *colon; (colon = strchr(host, ':'));)
        *colon = '_';
    AUTO_FREE char *name = text_format("%s.key", settings->email);
    AUTO_FREE char *directory = text_format("%s/accounts/%s/%s%s", place->scratch.path, host, settings->email,
                                            lego->major_version == 4 ? "/keys" : "");
    AUTO_BUFFER struct buffer account = { 0 };
    buffer_add_member(&account, "{\"email\":", settings->email);
    buffer_add(&account, "}");
    if (!name || !directory || account.failed)
        return ENOMEM;
    int error = put_file(directory, name, settings->account_key, place->account_key);
    /* Without this file version 5 overwrites the key. */
    return error || lego->major_version == 4 ? error : put_file(directory, "account.json", account.data, path);
}

static int put_files(const struct lego *lego, const struct acme_settings *settings, const char *request,
                     struct work_files *place)
{
    int error = put_file(place->scratch.path, "request.pem", request, place->request);
    if (!error && settings->root)
        error = put_file(place->scratch.path, "root.pem", settings->root, place->root);
    return error ? error : put_account(lego, settings, place);
}

static void set_variable(struct run *run, const char *name, const char *value)
{
    if (value && *value && (run->environment[run->variable_count] = text_format("%s=%s", name, value)))
        run->variable_count++;
}

static void set_environment(struct run *run, const struct work_files *place)
{
    for (size_t i = 0; i < ARRAY_COUNT(passed_variables); i++)
        set_variable(run, passed_variables[i], text_of_variable(passed_variables[i]));
    set_variable(run, "LEGO_LOG_FORMAT", "text");
    set_variable(run, "LEGO_CA_CERTIFICATES", place->root);
    /* A container may have only the node's /usr. */
    if (access("/etc/ssl/certs", F_OK))
        set_variable(run, "SSL_CERT_DIR", "/usr/share/ca-certificates/mozilla");
}

#define ACCOUNT_OPTIONS(path, settings) "--path", path, "--server", (settings)->directory, "--email", (settings)->email
/* Nobody reads the web root: the gateways answer challenges by the thumbprint. */
#define ORDER_OPTIONS(place)                                                                                     \
    "--accept-tos", "--cert.timeout", ISSUANCE_TIMEOUT_S, "--csr", (place)->request, "--http", "--http.webroot", \
        (place)->scratch.path

/* Version 5 registers only keys of its own. So the account begins with such a key, and then changes to ours. */
static bool register_account(struct run *run, const char *program, const struct acme_settings *settings,
                             const struct work_files *place)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/first", place->scratch.path);
    return execute(run, WORDS(program, "accounts", "register", ACCOUNT_OPTIONS(path, settings), "--accept-tos")) &&
           execute(run, WORDS(program, "accounts", "keyrollover", ACCOUNT_OPTIONS(path, settings), "--private-key",
                              place->account_key));
}

static bool run_order(struct run *run, const struct lego *lego, const struct acme_settings *settings,
                      const struct work_files *place)
{
    const char *path = place->scratch.path;
    if (lego->major_version == 4)
        return execute(run, WORDS(lego->program, ACCOUNT_OPTIONS(path, settings), ORDER_OPTIONS(place), "run"));
    const char *const *order = WORDS(lego->program, "run", ACCOUNT_OPTIONS(path, settings), ORDER_OPTIONS(place));
    return execute(run, order) || (strstr(output_of(run), ERROR_TYPE "accountDoesNotExist") &&
                                   register_account(run, lego->program, settings, place) && execute(run, order));
}

/* The files are NAME.crt and NAME.issuer.crt, for a name that lego chooses. */
static char *read_chain(const struct work_files *place)
{
    char path[PATH_MAX], *chain = NULL;
    snprintf(path, sizeof path, "%s/certificates", place->scratch.path);
    AUTO_DIR DIR *listing = opendir(path);
    for (const struct dirent *entry; !chain && (entry = entries_next(listing));)
        if (!fnmatch("*.crt", entry->d_name, 0) && fnmatch("*.issuer.crt", entry->d_name, 0))
            chain = fs_read(dirfd(listing), entry->d_name, CHAIN_BYTES_MAX, NULL);
    return chain;
}

static enum outcome judge_run(const struct run *run, struct diagnosis *diagnosis)
{
    enum outcome outcome = lego_judge_failure(output_of(run), diagnosis);
    if (run->result.end == CHILD_LATE)
        diagnosis_set(diagnosis, CAUSE_AUTHORITY, "the certificate authority has not finished the order within %d s",
                      (int)(run->timeout_ms / 1000));
    else if (*run->cancel || !strcmp(run->result.how, "signal 15")) /* systemd sends it to all of a unit at once */
        diagnosis_set(diagnosis, CAUSE_CLIENT,
                      "a gateway was stopped during the certificate order, which will be retried");
    else if (run->result.code != 1)
        diagnosis_set(diagnosis, CAUSE_CLIENT,
                      "the ACME client lego exited without a certificate (%s): check the node's memory and disk space",
                      describe_end(run));
    bool has_told_all = !run->output.failed && run->output.length < OUTPUT_BYTES_MAX;
    return has_told_all && run->result.end != CHILD_WELL ? outcome : OUTCOME_UNKNOWN;
}

enum outcome lego_order(const struct lego *lego, const struct acme_settings *settings,
                        const struct wanted_certificate *wanted, const atomic_int *cancel, char **chain,
                        bool *are_refused, struct diagnosis *diagnosis)
{
    AUTO_RUN struct run run = { .cancel = cancel,
                                .timeout_ms = ORDER_TIMEOUT_MS + TIMEOUT_FOR_A_NAME_MS * (int64_t)wanted->names.count };
    struct work_files place = { 0 };
    struct problem problem;
    enum outcome outcome = OUTCOME_UNSENT;
    if (scratch_ensure(&place.scratch, &problem)) {
        diagnosis_set(diagnosis, CAUSE_CLIENT, "%s", problem.message);
        return outcome;
    }
    int error = put_files(lego, settings, wanted->request, &place);
    if (error) {
        diagnosis_set(diagnosis, CAUSE_CLIENT, "can't write lego's files in %s: %s", place.scratch.path,
                      strerror(error));
    } else {
        set_environment(&run, &place);
        *chain = run_order(&run, lego, settings, &place) ? read_chain(&place) : NULL;
        outcome = *chain ? OUTCOME_ISSUED : judge_run(&run, diagnosis);
        bool has_verdict = outcome == OUTCOME_REFUSED && diagnosis->cause != CAUSE_CLIENT;
        for (size_t i = 0; has_verdict && i < wanted->names.count; i++)
            are_refused[i] = lego_blames(output_of(&run), wanted->names.items[i]);
    }
    scratch_remove(&place.scratch);
    return outcome;
}
