operations_sources += \
	%D%/addresses.c %D%/addresses.h \
	%D%/alerts.c %D%/alerts.h \
	%D%/due_restarts.c %D%/due_restarts.h \
	%D%/gateways.c %D%/gateways.h \
	%D%/inspect.c %D%/inspect.h \
	%D%/jobs.c %D%/jobs.h \
	%D%/members.c %D%/members.h \
	%D%/programs.c %D%/programs.h \
	%D%/site_status.c %D%/site_status.h \
	%D%/unattended.c %D%/unattended.h
