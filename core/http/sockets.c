/* sockets.c - keeps programs that the host program starts from inheriting libcurl's sockets, see transfer.h */
#include "core/http/transfer.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "common/base/entries.h"

static curl_socket_t open_socket(void *user_data, curlsocktype purpose, struct curl_sockaddr *address)
{
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

void sockets_guard_transfer(CURL *easy)
{
    curl.easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
}

/* ---- The sockets that no option reaches -------------------------------------------------------------------------- */

/* How many bytes a socket has received and not read, and how many it has sent that the other side has not read. */
struct load {
    int unread, unsent;
};

/* False if it is not a local socket, or would not be inherited. */
static bool measure(int fd, struct load *load)
{
    int flags = fcntl(fd, F_GETFD), domain = 0;
    socklen_t size = sizeof domain;
    return flags >= 0 && !(flags & FD_CLOEXEC) && !getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &size) &&
           domain == AF_UNIX && !ioctl(fd, SIOCINQ, &load->unread) && !ioctl(fd, SIOCOUTQ, &load->unsent);
}

/* Finds the handle's two own sockets: each time that the handle is woken, it sends one byte to itself. So these are the
 * sockets whose numbers grow by one after one call, and by two after two more. The host program's own sockets do not do
 * this by chance. */
static bool is_woken(int fd, CURLM *multi)
{
    struct load before, once, thrice;
    if (!measure(fd, &before))
        return false;
    curl.multi_wakeup(multi);
    if (!measure(fd, &once))
        return false;
    curl.multi_wakeup(multi);
    curl.multi_wakeup(multi);
    if (!measure(fd, &thrice))
        return false;
    int sent = once.unsent - before.unsent;
    bool receives = once.unread == before.unread + 1 && thrice.unread == once.unread + 2;
    bool sends = sent > 0 && thrice.unsent == once.unsent + 2 * sent;
    return receives != sends;
}

void sockets_guard_multi(CURLM *multi)
{
    AUTO_DIR DIR *directory = opendir("/proc/self/fd");
    for (struct dirent *entry; (entry = entries_next(directory));)
        if (*entry->d_name != '.' && is_woken(atoi(entry->d_name), multi))
            fcntl(atoi(entry->d_name), F_SETFD, FD_CLOEXEC);
}
