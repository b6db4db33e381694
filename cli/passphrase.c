/* passphrase.c - the passphrase of a sealed backup, see passphrase.h */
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

#include "cli/report.h"
#include "common/base/encoding.h"
#include "common/base/path.h"
#include "common/base/text.h"

#define VARIABLE "MEMORIES_PASSPHRASE"
#define HOW_TO_GIVE "give it with --passphrase-file FILE, or in " VARIABLE
#define PEM_BEGIN "-----BEGIN "

enum { PASSPHRASE_BYTES_MAX = 1024, TRIES = 3 };

static char *inherited; /* the variable's value; NULL: it is not set */

void passphrase_setup(void)
{
    const char *value = secure_getenv(VARIABLE);
    inherited = value ? strdup(value) : NULL;
    if (inherited)
        unsetenv(VARIABLE);
}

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
                          : strlen(line) != length        ? "there are NUL characters in it; save it as UTF-8"
                          : length > PASSPHRASE_BYTES_MAX ? "it is longer than 1024 bytes"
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

static int ask_twice(struct program *program, char **passphrase)
{
    char *again = NULL;
    int code = ask(program, "passphrase for the backup", passphrase);
    if (code == EXIT_OK)
        code = ask(program, "the same again", &again);
    if (again && strcmp(*passphrase, again) != 0)
        code = report_problem(program, EXIT_FAILED, NULL, "the two passphrases differ; no backup was written");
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

/* is_new: a backup is to be sealed with it. To open one, the first line of any file will do. */
static int read_file(struct program *program, const char *path, bool is_new, char **passphrase)
{
    bool is_input = !strcmp(path, "-");
    int fd = is_input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
    const char *problem = fd < 0 ? strerror(errno) : read_line(fd, passphrase);
    bool is_partial = !problem && is_new && is_only_beginning(fd, *passphrase);
    if (fd >= 0 && !is_input)
        close(fd);
    if (is_partial)
        return report_problem(program, EXIT_FAILED,
                              "give a file of one line, such as the output of: openssl rand -base64 32",
                              "%s has several lines, and only the first would be the passphrase; no backup was written",
                              is_input ? "standard input" : path);
    if (fd < 0 && !path_may_be_shown(path))
        return report_problem(program, EXIT_FAILED, HOW_TO_GIVE,
                              "--passphrase-file wants the path of a file, and there is no such file");
    return problem ? report_problem(program, EXIT_FAILED, NULL, "can't read a passphrase from %s: %s",
                                    is_input ? "standard input" : path, problem)
                   : EXIT_OK;
}

/* *passphrase: NULL if neither the option nor the variable is there. */
static int take_given(struct program *program, bool is_new, char **passphrase)
{
    *passphrase = NULL;
    if (program->settings.passphrase_file)
        return read_file(program, program->settings.passphrase_file, is_new, passphrase);
    if (!inherited)
        return EXIT_OK;
    if (!*inherited)
        return report_problem(program, EXIT_FAILED, "give it the passphrase, or unset it", VARIABLE " is empty");
    *passphrase = strdup(inherited);
    return *passphrase ? EXIT_OK : report_no_memory(program);
}

int passphrase_for_writing(struct program *program, char **passphrase)
{
    int code = take_given(program, true, passphrase);
    if (code != EXIT_OK || *passphrase || !program_has(program, OPTION_SEAL))
        return code;
    if (!has_terminal())
        return report_problem(program, EXIT_USAGE, HOW_TO_GIVE,
                              "--seal needs a passphrase, and there is no terminal to ask on");
    return ask_twice(program, passphrase);
}

static int unseal_by_asking(struct program *program, memories_backup_file *file)
{
    for (int tries = 1;; tries++) {
        char *passphrase = NULL;
        memories_error *error = NULL;
        int code = ask(program, tries == 1 ? "passphrase of the backup" : "that was wrong; once more", &passphrase);
        int failed = code == EXIT_OK ? memories_backup_file_unseal(program->context, file, passphrase, &error) : 0;
        text_wipe(&passphrase);
        if (failed != MEMORIES_DENIED || tries == TRIES)
            return failed ? report_error(program, error) : code;
        memories_error_free(error);
    }
}

static int unseal(struct program *program, const char *path, memories_backup_file *file)
{
    char *passphrase;
    memories_error *error = NULL;
    int code = take_given(program, false, &passphrase);
    if (code != EXIT_OK)
        return code;
    if (!passphrase && has_terminal())
        return unseal_by_asking(program, file);
    if (!passphrase)
        return report_problem(program, EXIT_FAILED, HOW_TO_GIVE, "%s is encrypted with a passphrase",
                              strcmp(path, "-") ? path : "the backup");
    int failed = memories_backup_file_unseal(program->context, file, passphrase, &error);
    text_wipe(&passphrase);
    return failed ? report_error(program, error) : EXIT_OK;
}

/* Whether something beside the backup is to be read from standard input. */
static bool is_input_taken(const struct program *program, const char *path)
{
    const struct settings *settings = &program->settings;
    bool is_taken = settings->passphrase_file && !strcmp(settings->passphrase_file, "-");
    for (unsigned i = 0; i < settings->argument_count; i++)
        is_taken = is_taken || (settings->arguments[i] != path && !strcmp(settings->arguments[i], "-"));
    for (const char **secret = settings->secrets; secret && *secret; secret++)
        is_taken = is_taken || !strcmp(strchrnul(*secret, '='), "=-");
    return is_taken;
}

int passphrase_open_backup(struct program *program, const char *path, memories_backup_file **file)
{
    memories_error *error = NULL;
    *file = NULL;
    if (!strcmp(path, "-") && is_input_taken(program, path))
        return report_usage(program, "standard input is the backup, and nothing else can be read from it");
    memories_backup_file *opened = memories_backup_file_open(program->context, path, &error);
    if (!opened)
        return report_error(program, error);
    int code = memories_backup_file_json(opened) ? EXIT_OK : unseal(program, path, opened);
    if (code == EXIT_OK)
        *file = opened;
    else
        memories_backup_file_free(opened);
    return code;
}
