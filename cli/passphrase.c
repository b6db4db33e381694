/* passphrase.c - the passphrases of backups and of shared state, see passphrase.h */
#include "cli/passphrase.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

#include <memories/state.h>

#include "cli/report.h"
#include "common/base/encoding.h"
#include "common/base/path.h"
#include "common/base/text.h"
#include "common/product/names.h"

#define VARIABLE "MEMORIES_PASSPHRASE"
#define GIVE_FILE "provide the passphrase with --passphrase-file FILE"
#define HOW_TO_GIVE GIVE_FILE ", or in " VARIABLE
#define TEAMS_TOO \
    "; a backup without its own passphrase needs the passphrase that the shared state had when the backup was created"
#define PEM_BEGIN "-----BEGIN "

enum { PASSPHRASE_BYTES_MAX = 1024, TRIES = 3 };

/* What a passphrase is for. */
struct use {
    const char *variable; /* or NULL */
    const char *prompt, *how_to_give, *consequence;
    char *assignment; /* VARIABLE=value, as it was inherited; or NULL */
};

static struct use backup = { VARIABLE, "passphrase for the backup", HOW_TO_GIVE, "no backup was written", NULL };
static struct use state = { STATE_PASSPHRASE_VARIABLE, "passphrase of the shared state",
                            GIVE_FILE ", or in " STATE_PASSPHRASE_VARIABLE, "nothing was changed", NULL };
static const struct use rekey = { NULL, "new passphrase of the shared state", GIVE_FILE, "nothing was changed", NULL };

/* ---- The environment ---- */

static void take_variable(struct use *use)
{
    const char *value = secure_getenv(use->variable);
    use->assignment = value ? text_format("%s=%s", use->variable, value) : NULL;
    if (use->assignment)
        unsetenv(use->variable);
}

static const char *inherited(const struct use *use)
{
    return use->assignment ? strchr(use->assignment, '=') + 1 : NULL;
}

void passphrase_setup(void)
{
    take_variable(&backup);
    take_variable(&state);
}

memories_context *passphrase_new_context(const struct memories_context_options *options, memories_error **error)
{
    memories_context *context = memories_context_new(options, error);
    if (!context || !inherited(&state) || !memories_context_set_state(context, NULL, inherited(&state), error))
        return context;
    memories_context_free(context);
    return NULL;
}

char **passphrase_environment(void)
{
    size_t count = 0;
    while (environ[count])
        count++;
    char **variables = calloc(count + 2, sizeof *variables);
    if (variables) {
        memcpy(variables, environ, count * sizeof *variables);
        variables[count] = state.assignment;
    }
    return variables;
}

/* ---- A line ---- */

/* Reads one line and no more, without the line end and the mark that editors add. Returns why that has failed, or
 * NULL. */
static const char *read_line(int fd, char **passphrase)
{
    char line[PASSPHRASE_BYTES_MAX + 2] = "";
    size_t length = 0;
    ssize_t got = 0;
    while (length <= PASSPHRASE_BYTES_MAX && (got = read(fd, line + length, 1)) == 1 && line[length] != '\n')
        length++;
    length -= length && line[length - 1] == '\r';
    line[length] = '\0';
    size_t mark = strncmp(line, ENCODING_MARK, strlen(ENCODING_MARK)) ? 0 : strlen(ENCODING_MARK);
    const char *problem = got < 0                         ? strerror(errno)
                          : strlen(line) != length        ? "the file contains NUL characters; save it as UTF-8"
                          : length > PASSPHRASE_BYTES_MAX ? "the first line is longer than 1024 bytes"
                          : length == mark                ? "it is empty"
                                                          : NULL;
    *passphrase = problem ? NULL : strdup(line + mark);
    explicit_bzero(line, sizeof line);
    return problem || *passphrase ? problem : "out of memory";
}

/* ---- The terminal ---- */

static int terminal = -1;
static struct termios settings_before;

static void on_signal(int number)
{
    tcsetattr(terminal, TCSAFLUSH, &settings_before);
    raise(number);
}

/* The terminal is opened by its name, because standard input may be the backup. */
static bool has_terminal(void)
{
    if (terminal < 0 && isatty(STDERR_FILENO))
        terminal = open("/dev/tty", O_RDWR | O_CLOEXEC);
    return terminal >= 0 && !tcgetattr(terminal, &settings_before);
}

/* What is typed is not shown. A signal that ends the program puts the terminal right first. */
static int ask(struct program *program, const char *prompt, char **passphrase)
{
    static const int signals[] = { SIGINT, SIGQUIT, SIGTERM };
    struct sigaction action = { .sa_handler = on_signal, .sa_flags = (int)SA_RESETHAND }, before[ARRAY_COUNT(signals)];
    struct termios hidden = settings_before;
    hidden.c_lflag = (hidden.c_lflag & ~(tcflag_t)ECHO) | ECHONL;
    for (size_t i = 0; i < ARRAY_COUNT(signals); i++)
        sigaction(signals[i], &action, &before[i]);
    tcsetattr(terminal, TCSANOW, &hidden);
    fprintf(stderr, "memories: %s: ", prompt);
    const char *problem = read_line(terminal, passphrase);
    tcsetattr(terminal, TCSANOW, &settings_before);
    for (size_t i = 0; i < ARRAY_COUNT(signals); i++)
        sigaction(signals[i], &before[i], NULL);
    return problem ? report_problem(program, EXIT_FAILED, NULL, "the passphrase can't be used: %s", problem) : EXIT_OK;
}

static int ask_twice(struct program *program, const struct use *use, char **passphrase)
{
    char *again = NULL;
    int code = ask(program, use->prompt, passphrase);
    if (code == EXIT_OK)
        code = ask(program, "repeat the passphrase", &again);
    if (again && strcmp(*passphrase, again) != 0)
        code = report_problem(program, EXIT_FAILED, NULL, "the two passphrases differ; %s", use->consequence);
    text_wipe(&again);
    return code;
}

/* ---- Where it comes from ---- */

/* Whether the line that was read from `fd` is only the beginning of a longer text. A pipe is not read further, because
 * its writer may keep it open; a key in PEM format is known by its first line there too. */
static bool is_only_beginning(int fd, const char *line)
{
    struct stat info;
    char next;
    if (!fstat(fd, &info) && S_ISREG(info.st_mode))
        while (read(fd, &next, 1) == 1)
            if (!isspace((unsigned char)next))
                return true;
    return !strncmp(line, PEM_BEGIN, strlen(PEM_BEGIN));
}

/* is_new: something is to be encrypted with it. Otherwise the first line of any file will do. */
static int read_file(struct program *program, const struct use *use, const char *path, bool is_new, char **passphrase)
{
    bool is_input = !strcmp(path, "-");
    int fd = is_input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
    const char *problem = fd < 0 ? strerror(errno) : read_line(fd, passphrase);
    bool is_partial = !problem && is_new && is_only_beginning(fd, *passphrase);
    if (fd >= 0 && !is_input)
        close(fd);
    if (is_partial)
        return report_problem(program, EXIT_FAILED,
                              "use a file with a single line, such as the output of: openssl rand -base64 32",
                              "%s has several lines, and only the first would be the passphrase; %s",
                              is_input ? "standard input" : path, use->consequence);
    if (fd < 0 && !path_may_be_shown(path))
        return report_problem(program, EXIT_FAILED, use->how_to_give,
                              "--passphrase-file must be followed by the path of a file, but that file does not exist");
    return problem ? report_problem(program, EXIT_FAILED, NULL, "can't read a passphrase from %s: %s",
                                    is_input ? "standard input" : path, problem)
                   : EXIT_OK;
}

/* *passphrase: NULL if neither the option nor the variable is there. */
static int take_given(struct program *program, const struct use *use, bool is_new, char **passphrase)
{
    *passphrase = NULL;
    const char *path = program_value(program, use == &backup ? OPTION_PASSPHRASE_FILE : OPTION_STATE_PASSPHRASE_FILE);
    if (path)
        return read_file(program, use, path, is_new, passphrase);
    if (!inherited(use))
        return EXIT_OK;
    if (!*inherited(use))
        return report_problem(program, EXIT_FAILED,
                              "set the environment variable to the passphrase, or unset the variable", "%s is empty",
                              use->variable);
    *passphrase = strdup(inherited(use));
    return *passphrase ? EXIT_OK : report_no_memory(program);
}

/* ---- Shared state ---- */

static int demand(struct program *program, const struct use *use, bool is_new, char **passphrase)
{
    int code = take_given(program, use, is_new, passphrase);
    if (code != EXIT_OK || *passphrase)
        return code;
    if (!has_terminal())
        return report_problem(program, EXIT_USAGE, use->how_to_give, "there is no terminal to ask for the %s",
                              use->prompt);
    return is_new ? ask_twice(program, use, passphrase) : ask(program, use->prompt, passphrase);
}

int passphrase_for_state(struct program *program, bool is_new, char **passphrase)
{
    return demand(program, &state, is_new, passphrase);
}

int passphrase_for_rekey(struct program *program, char **passphrase)
{
    return demand(program, &rekey, true, passphrase);
}

/* ---- Backups ---- */

int passphrase_for_writing(struct program *program, char **passphrase)
{
    int code = take_given(program, &backup, true, passphrase);
    if (code != EXIT_OK || *passphrase || !program_has(program, OPTION_SEAL))
        return code;
    if (!has_terminal())
        return report_problem(program, EXIT_USAGE, HOW_TO_GIVE,
                              "--seal needs a passphrase, and there is no terminal to ask for it");
    return ask_twice(program, &backup, passphrase);
}

bool passphrase_is_given(const struct program *program)
{
    return program_has(program, OPTION_PASSPHRASE_FILE) || inherited(&backup);
}

int passphrase_try(struct program *program, const char *path, bool is_archive, passphrase_fn *attempt, void *user_data)
{
    bool asks = !passphrase_is_given(program);
    if (asks && !has_terminal())
        return report_problem(program, EXIT_FAILED,
                              path_is_url(path) && !is_archive ? HOW_TO_GIVE TEAMS_TOO : HOW_TO_GIVE,
                              "%s is encrypted with a passphrase", strcmp(path, "-") ? path : "the backup");
    const char *prompt = is_archive ? "passphrase of the archive" : "passphrase of the backup";
    for (int tries = 1;; tries++, prompt = "wrong passphrase; try again") {
        char *passphrase = NULL;
        memories_error *error = NULL;
        int code = asks ? ask(program, prompt, &passphrase) : take_given(program, &backup, false, &passphrase);
        if (code == EXIT_OK)
            attempt(program, passphrase, user_data, &error);
        text_wipe(&passphrase);
        if (!error || memories_error_code(error) != MEMORIES_DENIED || !asks || tries == TRIES)
            return error ? report_error(program, error) : code;
        memories_error_free(error);
    }
}
