/* relayed.h - what a server and its worker have agreed on, beyond the routes that both have */
#ifndef COMMON_SERVICE_HTTP_RELAYED_H
#define COMMON_SERVICE_HTTP_RELAYED_H

/* In a request that a server passes on to its worker: the `base_url` of its own client. */
#define BASE_URL_HEADER "Memories-Base-Url"

/* The worker answers it with 200 for its token. */
#define WORKER_READY_PATH "/v1/ready"
/* In the answer to /healthz: "ready", or "waiting: WHY". */
#define WORKER_HEALTH_HEADER "Memories-Worker"

/* With "false", it keeps OpenAI's clients from repeating a request that has failed with 5xx. The server passes it on.
 */
#define SHOULD_RETRY_HEADER "X-Should-Retry"

#endif
