/* confirm.c - asks the person at the terminal, see confirm.h */
#include "cli/confirm.h"

#include <stdlib.h>
#include <unistd.h>

#include "cli/terminal/screen.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"

static FILE *terminal; /* NULL: answers come from standard input */

static FILE *answers(void)
{
    return terminal ? terminal : stdin;
}

void confirm_bypass_input(void)
{
    if (!terminal && isatty(STDERR_FILENO))
        terminal = fopen("/dev/tty", "re");
}

bool confirm_can_ask(const struct program *program)
{
    return !program_has(program, OPTION_YES) && !program_has(program, OPTION_JSON) && isatty(fileno(answers())) &&
           isatty(STDERR_FILENO);
}

/* An interactive shell makes a process group of each command; a script's commands stay in the script's. A session's
 * leader was started by no shell, but by ssh -t or its like. */
bool confirm_was_typed(void)
{
    return getpgrp() == getpid() && getsid(0) != getpid();
}

bool confirm_ask(const char *format, ...)
{
    char *question = VARIADIC_TEXT(format);
    if (!question)
        return false;
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stderr, WRAP_MESSAGE);
    text_put_after(out, "memories: ", question);
    fputs(" [y/N] ", out);
    wrap_end(&wrap);
    free(question);
    /* The whole line is read, so that its rest does not answer the next question. */
    int first = getc(answers());
    for (int next = first; next != '\n' && next != EOF;)
        next = getc(answers());
    return first == 'y' || first == 'Y';
}
