# All of the agent but main/, for the program and its tests.
agent_sources =
include agent/backups/backups.mk
include agent/base/base.mk
include agent/duties/duties.mk
include agent/healing/healing.mk
include agent/notices/notices.mk
include agent/schedule/schedule.mk
include agent/systemd/systemd.mk
include agent/visit/visit.mk
include agent/web/web.mk
agent_cflags = $(service_cflags)
agent_libs = agent/libagent.a common/product/libinstallation.la core/libmemories-core.la $(service_libs)
agent_libagent_a_AR = $(AR) cr
agent_libagent_a_SOURCES = $(agent_sources)
agent_libagent_a_CFLAGS = $(agent_cflags)

# `memories agent` runs it. It is a program of its own, so that other commands need not load its libraries.
include agent/main/main.mk
agent_memories_agent_SOURCES = $(agent_main_sources)
agent_memories_agent_CFLAGS = $(agent_cflags)
agent_memories_agent_LDFLAGS = $(AM_LDFLAGS) $(pkglibexec_RUNPATH)
agent_memories_agent_LDADD = common/product/libcommit.la $(agent_libs)

include agent/courier/courier.mk

if WITH_AGENT
noinst_LIBRARIES += agent/libagent.a
pkglibexec_PROGRAMS += agent/memories-agent
endif
