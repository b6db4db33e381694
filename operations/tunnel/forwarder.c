/* forwarder.c - starts, reuses and stops forwarders, see forwarder.h */
#include "operations/tunnel/forwarder.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "common/product/installation.h"
#include "core/base/crypto.h"
#include "core/base/file.h"
#include "core/base/file_lock.h"
#include "core/base/json.h"

#define DIRECTORY "%s/forwarders"
#define NAME_BYTES 17
#define START_TIMEOUT_MS 30000
#define STOP_TIMEOUT_MS 3000
#define STOP_POLL_MS 10

/* A forwarder is of no use in another network namespace, and can't log in again after its ssh-agent has exited. */
static bool choose_name(const char *directory, const struct forwarder *forwarder, char name[NAME_BYTES])
{
    struct stat network;
    if (stat("/proc/thread-self/ns/net", &network))
        network.st_ino = 0;

    const char *agent = text_of_variable("SSH_AUTH_SOCK");
    AUTO_FREE char *identity = text_format("%s %ju %s %s %d %d %s", directory, (uintmax_t)network.st_ino,
                                           agent ? agent : "", forwarder->addresses, forwarder->port,
                                           forwarder->fixed_port, json_object_to_json_string(forwarder->command));
    return identity && sha256_hex(identity, strlen(identity), name, NAME_BYTES);
}

/* 127.64.0.0/10 has none of the loopback addresses that systems use by convention. */
static struct in_addr choose_address(const struct forwarder *forwarder, const char *name)
{
    uint32_t own = 0x7f400000 | (uint32_t)(strtoull(name, NULL, 16) & 0x3fffff);
    return (struct in_addr){ htonl(forwarder->fixed_port ? own : INADDR_LOOPBACK) };
}

static int listen_at(int listener, struct in_addr host, struct forwarder *forwarder, memories_error **error)
{
    struct sockaddr_in address = { .sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)forwarder->fixed_port),
                                   .sin_addr = host };
    socklen_t size = sizeof address;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
    if (bind(listener, (struct sockaddr *)&address, size) || listen(listener, SOMAXCONN))
        return error_set(error, MEMORIES_CONFLICT, "can't listen on %s:%d: %s", forwarder->local_address,
                         forwarder->fixed_port, strerrordesc_np(errno));

    if (getsockname(listener, (struct sockaddr *)&address, &size))
        return error_set_errno(error, errno, "can't get the port number of the tunnel's socket");
    forwarder->local_port = ntohs(address.sin_port);
    return 0;
}

static int run_program(const struct forwarder *forwarder, int file, int listener, memories_error **error)
{
    AUTO_FREE char *program = text_format("%s/" FORWARDER_PROGRAM, installed_helpers().path);
    AUTO_FREE char *port = text_format("%d", forwarder->port);
    AUTO_JSON json_object *words = json_object_new_array();
    if (json_add_string(words, program) || json_add_string(words, port) ||
        json_add_string(words, forwarder->addresses) || json_add_all(words, forwarder->command))
        return error_no_memory(error);
    AUTO_FREE const char **arguments = child_arguments(words);
    if (!arguments)
        return error_no_memory(error);

    const struct child child = {
        .arguments = arguments, .input = file, .held = listener, .timeout_ms = START_TIMEOUT_MS
    };
    struct child_result result;
    int number = child_run(&child, &result);
    if (number)
        return error_set_errno(error, number, "can't start %s, which is part of the package memories-provider-ssh",
                               program);
    if (result.end != CHILD_WELL)
        return error_set(error, MEMORIES_FAILED, "%s failed (%s): %s", program, result.how, child_first_line(&result));
    return 0;
}

/* The program inherits the file's lock. */
static int start(struct forwarder *forwarder, struct in_addr host, int file, memories_error **error)
{
    AUTO_FD int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (listener < 0)
        return error_set_errno(error, errno, "can't create a socket");
    int failed = listen_at(listener, host, forwarder, error);
    if (failed)
        return failed;

    if (ftruncate(file, 0) || dprintf(file, "%d\n", forwarder->local_port) < 0)
        return error_set_errno(error, errno, "can't store the port number of a port forwarder in the state directory");
    return run_program(forwarder, file, listener, error);
}

static int reuse(struct forwarder *forwarder, int file, memories_error **error)
{
    char port[8] = "";
    if (read(file, port, sizeof port - 1) < 0 || futimens(file, NULL))
        return error_set_errno(error, errno, "can't read the port number of a port forwarder from the state directory");
    forwarder->local_port = atoi(port);
    return 0;
}

int forwarder_ensure(const char *state_dir, const char *id, struct forwarder *forwarder, memories_error **error)
{
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    char name[NAME_BYTES];
    if (!path || !choose_name(path, forwarder, name))
        return error_no_memory(error);
    struct in_addr host = choose_address(forwarder, name);
    inet_ntop(AF_INET, &host, forwarder->local_address, sizeof forwarder->local_address);

    if (directory_make(path, 0700, error))
        return MEMORIES_FAILED;
    AUTO_FD int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int failed = file_lock(directory, LOCK_EX, path, error);
    if (failed)
        return failed;
    AUTO_FD int file = openat(directory, name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0)
        return error_set_errno(error, errno, "can't open %s/%s", path, name);

    bool is_running = flock(file, LOCK_EX | LOCK_NB);
    return is_running ? reuse(forwarder, file, error) : start(forwarder, host, file, error);
}

static void stop(const char *directory, const char *name, int64_t deadline_ms)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    AUTO_FD int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (file < 0 || unlink(path))
        return;
    while (flock(file, LOCK_EX | LOCK_NB) && clock_monotonic_ms() < deadline_ms)
        poll(NULL, 0, STOP_POLL_MS);
}

void forwarders_stop(const char *state_dir, const char *id)
{
    AUTO_FREE char *parent = text_format(DIRECTORY, state_dir);
    AUTO_FREE char *directory = text_format(DIRECTORY "/%s", state_dir, id);
    if (!parent || !directory)
        return;

    AUTO_JSON json_object *names = directory_names(directory);
    int64_t deadline_ms = clock_monotonic_ms() + STOP_TIMEOUT_MS;
    json_each_string(names, name)
        stop(directory, name, deadline_ms);
    rmdir(directory);
    rmdir(parent);
}
