/* protocol.h - how the server introduces itself by MCP. The bridge says the same while the server is off. */
#ifndef SERVER_MCP_PROTOCOL_H
#define SERVER_MCP_PROTOCOL_H

#include "common/base/buffer.h"
#include "common/product/shipped_version.h"

#define MODERN_REVISION "2026-07-28"
#define META "io.modelcontextprotocol/"
#define SERVER_INFO "{\"name\":\"memories-server\",\"title\":\"Memories\",\"version\":\"" SHIPPED_VERSION "\"}"
#define MODERN_RESULT_MEMBERS "\"resultType\":\"complete\",\"_meta\":{\"" META "serverInfo\":" SERVER_INFO "},"

/* The newest first, and NULL last. Clients of the older ones ignore the members that they don't know. */
extern const char *const legacy_revisions[];
/* The files tools/NAME.json. */
extern const char remember_description[], recall_description[], forget_description[], look_description[];

/* Adds the array of all revisions. */
void protocol_add_revisions(struct buffer *answer);
/* Adds the members of the result of `initialize`. `asked` is the client's revision, or NULL; `tools` is that
 * capability. */
void protocol_add_agreement(struct buffer *answer, const char *asked, const char *tools);
/* Those of `server/discover`, but for its caching. */
void protocol_add_discovery(struct buffer *answer);

#endif
