/* main.c - memories-agent: looks after the deployments of a state directory, until SIGTERM or SIGINT */
#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>

#include "agent/backups/maker.h"
#include "agent/backups/replica.h"
#include "agent/main/options.h"
#include "agent/notices/couriers.h"
#include "agent/schedule/board.h"
#include "agent/schedule/schedule.h"
#include "agent/systemd/install.h"
#include "agent/systemd/readiness.h"
#include "agent/web/web.h"
#include "common/product/names.h"

/* Before there are threads. Returns a descriptor that can be read when the agent is to end. */
static int catch_signals(void)
{
    sigset_t ending;
    sigemptyset(&ending);
    sigaddset(&ending, SIGTERM);
    sigaddset(&ending, SIGINT);
    sigaddset(&ending, SIGHUP);
    sigprocmask(SIG_BLOCK, &ending, NULL);
    signal(SIGPIPE, SIG_IGN);
    return signalfd(-1, &ending, SFD_CLOEXEC);
}

/* Those who watch the agent from outside. */
struct watchers {
    struct readiness systemd;
    struct heartbeat heartbeat;
};

static void watchers_clear(struct watchers *watchers)
{
    readiness_close(&watchers->systemd);
    heartbeat_clear(&watchers->heartbeat);
}

/* systemd's remedy breaks off all work, and frees no stalled disk. So it is only for an agent that can't tell people.
 */
static int64_t tell_watchers(enum progress progress, void *user_data)
{
    struct watchers *watchers = user_data;
    if (progress == PROGRESS_NONE || post_is_stuck())
        return INT64_MAX;
    int64_t watchdog_ms = readiness_feed_watchdog(&watchers->systemd);
    int64_t heartbeat_ms = heartbeat_advance(&watchers->heartbeat, progress == PROGRESS_ALL);
    return MIN(watchdog_ms, heartbeat_ms);
}

static int look_after(const struct settings *settings, const struct options *options, memories_context *context)
{
    __attribute__((cleanup(watchers_clear))) struct watchers watchers = { readiness_open(),
                                                                          { .url = options->heartbeat } };
    AUTO_FD int end_fd = catch_signals();
    if (end_fd < 0) {
        log_line(LOG_ERR, NULL, "can't catch signals: %s", strerror(errno));
        return EXIT_FAILURE;
    }
    AUTO_ERROR memories_error *error = NULL;
    int failed = memories_care_begin(context, &error);
    if (failed) {
        log_error(NULL, error);
        return failed == MEMORIES_BUSY ? EXIT_BUSY : EXIT_FAILURE;
    }
    if (!post_start(settings))
        return EXIT_FAILURE;
    if (options->listen && !web_start(settings, &options->address)) {
        post_stop();
        return EXIT_FAILURE;
    }
    log_line(LOG_INFO, NULL, "managing the deployments of %s", settings->state_dir);
    readiness_tell(&watchers.systemd);
    sandbox_start(settings);
    enum schedule_end end = schedule_run(settings, context, end_fd, tell_watchers, &watchers);
    if (end == SCHEDULE_ABANDONED) {
        log_line(LOG_WARNING, NULL, "exiting without waiting any longer for a backup task that hangs");
        _exit(EXIT_SUCCESS);
    }
    web_stop();
    sandbox_stop();
    post_stop();
    board_clear();
    log_line(LOG_INFO, NULL, "ended");
    return end == SCHEDULE_ENDED ? EXIT_SUCCESS : EXIT_FAILURE;
}

static int run(const struct settings *settings, const struct options *options, memories_context *context)
{
    if (options->link)
        return access_print_link(settings) ? EXIT_SUCCESS : EXIT_FAILURE;
    if (options->installs)
        return install_unit(settings, options->for_unit);
    return options->uninstalls ? uninstall_unit(settings) : look_after(settings, options, context);
}

int main(int count, char **arguments)
{
    prctl(PR_SET_DUMPABLE, 0); /* a core dump of this process would contain the deployments' keys */
    signal(SIGCHLD, SIG_DFL);  /* if the parent has ignored it, nothing would tell how programs have ended */
    if (count == 3 && strcmp(arguments[1], MAKER_OPTION) == 0)
        return maker_main(arguments[2]);
    __attribute__((cleanup(options_clear))) struct options options;
    options_read(&options, count, arguments);
    if (!clock_init()) {
        log_line(LOG_ERR, NULL,
                 "the environment variable MEMORIES_AGENT_CLOCK does not have the form ORIGIN:SPEED; the "
                 "variable is only meant for tests, so unset it");
        return EXIT_USAGE;
    }
    unsetenv("MEMORIES_PROVIDER");   /* it would send the proofs of backups to that provider */
    unsetenv("MEMORIES_PASSPHRASE"); /* it is for a person's commands, and not for programs that the agent starts */
    mallopt(M_ARENA_MAX, 1);         /* threads come and go, and each arena would keep what its last one has needed */

    struct settings settings = { .state_dir = options.state_dir, .plugin_path = options.plugin_path };
    settings.state_passphrase = text_of_variable(STATE_PASSPHRASE_VARIABLE); /* the inherited text outlives unsetenv */
    if (!options.installs) /* which warns that the unit does not get it */
        unsetenv(STATE_PASSPHRASE_VARIABLE);
    settings.webhook = options.webhook;
    settings.addresses = options.mail.items;
    settings.address_count = options.mail.count;
    AUTO_ERROR memories_error *error = NULL;
    memories_context *context = settings_new_context(&settings, &error);
    if (!context) {
        log_error(NULL, error);
        return EXIT_FAILURE;
    }
    settings.state_dir = memories_context_state_dir(context);
    AUTO_FREE char *directory = text_format("%s/agent", settings.state_dir);
    settings.directory = directory;
    int code = directory ? run(&settings, &options, context) : EXIT_FAILURE;
    memories_context_free(context);
    return code;
}
