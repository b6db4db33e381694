/* runtime.c - talks to a running HAProxy, see runtime.h */
#include "node/ingress/runtime.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/service/support/failure.h"
#include "common/service/support/local_socket.h"

#define ANSWER_TIMEOUT_MS 20000
#define PIECE_BYTES (16 << 10)

int runtime_run(const char *directory, const struct buffer *commands, struct buffer *answer, struct problem *problem)
{
    AUTO_FD int fd = -1;
    if (commands->failed)
        return problem_no_memory(problem);
    if (local_socket_connect(directory, RUNTIME_SOCKET, &fd, problem))
        return problem->status;
    if (send(fd, commands->data, commands->length, MSG_NOSIGNAL) < 0 || send(fd, "\n", 1, MSG_NOSIGNAL) < 0)
        return FAIL(problem, "can't send HAProxy a command: %m");
    for (;;) {
        char piece[PIECE_BYTES];
        if (TEMP_FAILURE_RETRY(poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, ANSWER_TIMEOUT_MS)) <= 0)
            return FAIL(problem, "HAProxy has not answered a command within %d s", ANSWER_TIMEOUT_MS / 1000);
        ssize_t count = recv(fd, piece, sizeof piece, 0);
        if (count < 0)
            return FAIL(problem, "can't read HAProxy's answer: %m");
        if (!count)
            return answer && answer->failed ? problem_no_memory(problem) : 0;
        if (answer)
            buffer_add_bytes(answer, piece, (size_t)count);
    }
}
