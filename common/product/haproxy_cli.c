/* haproxy_cli.c - talks to a running HAProxy, see haproxy_cli.h */
#include "common/product/haproxy_cli.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "common/base/cleanup.h"

#define PIECE_BYTES (16 << 10)

/* A socket's address has room for 107 bytes only, so a longer path goes by /proc. */
static int connect_to(int fd, const struct haproxy_request *request)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const struct timeval limit = { .tv_sec = request->timeout_s };
    AUTO_FD int directory = -1;
    if (snprintf(address.sun_path, sizeof address.sun_path, "%s/%s", request->directory, request->socket) >=
        (int)sizeof address.sun_path) {
        if ((directory = open(request->directory, O_PATH | O_DIRECTORY | O_CLOEXEC)) < 0)
            return errno;
        snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d/%s", directory, request->socket);
    }
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    return TEMP_FAILURE_RETRY(connect(fd, (struct sockaddr *)&address, sizeof address)) ? errno : 0;
}

int haproxy_ask(struct haproxy_request *request, struct buffer *answer)
{
    AUTO_FREE char *line = text_format("%s\n", request->commands);
    AUTO_FD int fd = line ? socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0) : -1;
    int error = fd < 0 ? errno : connect_to(fd, request);
    request->was_sent = !error && TEMP_FAILURE_RETRY(send(fd, line, strlen(line), MSG_NOSIGNAL)) >= 0;
    if (!request->was_sent)
        return error ? error : errno;
    if (request->is_for_master)
        shutdown(fd, SHUT_WR);
    char piece[PIECE_BYTES];
    ssize_t count;
    while ((count = TEMP_FAILURE_RETRY(recv(fd, piece, sizeof piece, 0))) > 0)
        buffer_add_bytes(answer, piece, (size_t)count);
    return count < 0 ? errno : answer->failed ? ENOMEM : 0;
}

/* False if the line has too few cells. A comma between quotes ends no cell. */
static bool split_cells(char *line, char *cells[STAT_COLUMNS])
{
    for (size_t i = 0; i < STAT_COLUMNS; i++) {
        cells[i] = line;
        for (bool is_quoted = false; *line != ',' || is_quoted; line++) {
            if (!*line)
                return false;
            is_quoted ^= *line == '"';
        }
        *line++ = '\0';
    }
    return true;
}

bool haproxy_next_row(char **table, char *cells[STAT_COLUMNS])
{
    while (*table)
        if (split_cells(strsep(table, "\n"), cells))
            return true;
    return false;
}
