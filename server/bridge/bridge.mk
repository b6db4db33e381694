# The program `memories-mcp`. It runs on a user's machine, and has of the server only its introduction.
server_memories_mcp_SOURCES = %D%/bridge.c %D%/bridge.h %D%/main.c %D%/message.c %D%/post.c \
	%D%/target.c server/mcp/protocol.c
server_memories_mcp_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS) $(CURL_CFLAGS) $(service_own_cflags)
server_memories_mcp_LDFLAGS = $(AM_LDFLAGS) $(bin_RUNPATH)
server_memories_mcp_LDADD = common/service/libservice.a common/base/libbase.la common/product/libcommit.la \
	common/product/libinstallation.la core/libmemories-core.la $(CURL_LIBS) $(JSON_C_LIBS) -lm
dist_man_MANS += docs/man/memories-mcp.1

if WITH_SERVER
bin_PROGRAMS += server/memories-mcp
endif
