core_sources += \
	core/status/addresses.c core/status/addresses.h \
	core/status/alerts.c core/status/alerts.h \
	core/status/due_restarts.c core/status/due_restarts.h \
	core/status/gateways.c core/status/gateways.h \
	core/status/inspect.c core/status/inspect.h \
	core/status/jobs.c core/status/jobs.h \
	core/status/members.c core/status/members.h \
	core/status/programs.c core/status/programs.h \
	core/status/site_status.c core/status/site_status.h \
	core/status/unattended.c core/status/unattended.h
