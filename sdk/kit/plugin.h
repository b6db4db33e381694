/* plugin.h - what only the plugins of this tree say to their host */
#ifndef SDK_KIT_PLUGIN_H
#define SDK_KIT_PLUGIN_H

#include <memories/kit/call.h>
#include <memories/kit/http.h>

#include "common/base/base64.h"
#include "common/base/buffer.h"
#include "common/base/text.h"

/* The newest `version` of documents that the kit understands. */
#define DOCUMENT_VERSION 1

/* Whether plugin_allocate has failed since the slot began. */
bool plugin_lacks_memory(void);

/* Has this request sent along with the next ones of this thread and slot, so that it costs no round of its own. Then
 * *response is its answer. plugin_http with no requests sends it alone. */
void plugin_http_along(const struct memories_http_request *request, const struct memories_http_response **response);

#endif
