/* log.c - the agent's log, see log.h */
#include "agent/base/log.h"

#include <stdint.h>
#include <stdio.h>
#include <sys/stat.h>

#include "agent/base/clock.h"
#include "common/base/cleanup.h"
#include "common/base/variadic.h"

#define LINE_BYTES_MAX 4000

/* systemd.exec(5): JOURNAL_STREAM names the device and inode of the stream that it has connected. */
static bool goes_to_journal(void)
{
    const char *stream = secure_getenv("JOURNAL_STREAM");
    uintmax_t device, inode;
    struct stat file;
    return stream && sscanf(stream, "%ju:%ju", &device, &inode) == 2 && fstat(STDERR_FILENO, &file) == 0 &&
           file.st_dev == device && file.st_ino == inode;
}

void log_line(int level, const char *deployment, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_RESULT(format, text_vformat_line, LINE_BYTES_MAX);
    if (!text)
        return;
    const char *about = deployment ? deployment : "", *colon = deployment ? ": " : "";
    const char *word = level == LOG_ERR ? "error: " : level == LOG_WARNING ? "warning: " : "";
    if (goes_to_journal())
        fprintf(stderr, "<%d>%s%s%s\n", level, about, colon, text);
    else
        fprintf(stderr, "%s %s%s%s%s\n", clock_time_text(clock_ms()).text, word, about, colon, text);
}

void log_error(const char *deployment, const memories_error *error)
{
    AUTO_FREE char *text = text_of_error(error);
    log_line(LOG_ERR, deployment, "%s", text ? text : memories_error_message(error));
}
