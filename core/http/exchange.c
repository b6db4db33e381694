/* exchange.c - bytes of any protocol, over a connection that libcurl has made, see transfer.h */
#include "core/http/transfer.h"

#include "common/base/clock.h"
#include "common/base/tcp.h"

/* It reads while it sends: a program may take no more until its first answers are gone. */
CURLcode exchange_advance(struct transfer *transfer, struct curl_waitfd *wait)
{
    const struct memories_http_request *request = transfer->request;
    char bytes[CURL_MAX_WRITE_SIZE];
    size_t count = 0, left = request->body_bytes - transfer->sent_bytes;
    CURLcode result = left ? curl.easy_send(transfer->easy, request->body + transfer->sent_bytes, left, &count) : 0;
    transfer->sent_bytes += count;
    if (result && result != CURLE_AGAIN)
        return result;
    while (!(result = curl.easy_recv(transfer->easy, bytes, sizeof bytes, &count))) {
        buffer_add_bytes(&transfer->body, bytes, count);
        transfer->too_large = transfer->body.length > transfer->max_bytes;
        if (transfer->too_large || transfer->body.failed)
            return CURLE_WRITE_ERROR;
        if (tcp_is_complete(request->headers, &transfer->body, count))
            return CURLE_OK;
        if (!count)
            return CURLE_SEND_FAIL_REWIND; /* as for HTTP: closed before the answer */
    }
    wait->events = CURL_WAIT_POLLIN | (transfer->sent_bytes < request->body_bytes ? CURL_WAIT_POLLOUT : 0);
    curl.easy_getinfo(transfer->easy, CURLINFO_ACTIVESOCKET, &wait->fd);
    return result == CURLE_AGAIN && clock_monotonic_ms() >= transfer->deadline_ms ? CURLE_OPERATION_TIMEDOUT : result;
}
