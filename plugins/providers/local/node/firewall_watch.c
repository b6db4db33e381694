/* firewall_watch.c - loads a node's firewall again when it is flushed, see firewall_watch.h */
#include "plugins/providers/local/node/firewall_watch.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"

#define TABLE "memories"
#define RULES_FILE "../../firewall.nft"

/* Loading is a change too, so an intact table must be left alone. A network without a firewall has no chain. */
static const char repair_script[] =
    "exec >/dev/null 2>&1\n"
    "rules=$(cat)\n"
    "case $rules in *chain*) ;; *) exit 0 ;; esac\n"
    "timeout -s KILL 5 nft list chain inet " TABLE " incoming | grep -q established ||\n"
    "    printf '%s\\n' \"$rules\" | timeout -s KILL 5 nft -f -\n";

/* A balancer has no interface: it runs in the network's namespace, which has other rules. */
int firewall_watch_open(const struct node_definition *definition, struct log_file *log)
{
    if (!definition->network_namespace || !definition->interface)
        return -1;

    const struct sockaddr_nl address = { .nl_family = AF_NETLINK, .nl_groups = 1 << (NFNLGRP_NFTABLES - 1) };
    int watch = socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_NETFILTER);
    if (watch >= 0 && !bind(watch, (const struct sockaddr *)&address, sizeof address))
        return watch;

    log_file_printf(log, "can't watch the firewall: %s", strerror(errno));
    cleanup_fd(&watch);
    return -1;
}

/* Each message names its table. Docker changes its own tables often. ENOBUFS means that messages were lost. */
static bool may_have_changed(int watch)
{
    char messages[16384];
    bool is_named = false;
    ssize_t count;
    while ((count = recv(watch, messages, sizeof messages, 0)) > 0)
        is_named |= memmem(messages, (size_t)count, TABLE, sizeof TABLE) != NULL;
    return is_named || errno == ENOBUFS;
}

static bool repair(int directory)
{
    static const char *const environment[] = { "PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", NULL };
    AUTO_FD int rules = openat(directory, RULES_FILE, O_RDONLY | O_CLOEXEC);
    pid_t child = rules < 0 ? -1 : fork();
    if (!child) {
        if (dup2(rules, STDIN_FILENO) >= 0)
            execle("/bin/sh", "sh", "-c", repair_script, NULL, environment);
        _exit(127);
    }

    int status;
    return child > 0 && waitpid(child, &status, 0) == child && !status;
}

void firewall_watch_run(int watch, int directory, struct log_file *log, bool *has_failed)
{
    if (!may_have_changed(watch))
        return;

    *has_failed = !repair(directory);
    if (*has_failed)
        log_file_printf(log,
                        "the node's firewall rules were changed, and the original rules can't be reloaded; restart "
                        "the node");
}
