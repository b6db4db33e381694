server_sources += %D%/arguments.c
server_sources += %D%/excerpt.c
server_sources += %D%/forget.c
server_sources += %D%/look.c
server_sources += %D%/look_arguments.c
server_sources += %D%/look_finding.c
server_sources += %D%/look_finding.h
server_sources += %D%/mcp.c
server_sources += %D%/protocol.c
server_sources += %D%/protocol.h
server_sources += %D%/quota.c
server_sources += %D%/recall.c
server_sources += %D%/remember.c
server_sources += %D%/tools.c
server_sources += %D%/tools.h
tool_descriptions = %D%/tools/forget.json %D%/tools/look.json %D%/tools/recall.json %D%/tools/remember.json
EXTRA_DIST += $(tool_descriptions)
%D%/libserver_a-protocol.$(OBJEXT) %D%/memories_mcp-protocol.$(OBJEXT): $(tool_descriptions)
