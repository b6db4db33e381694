operations_sources += \
	%D%/addresses.c \
	%D%/alerts.c \
	%D%/disk_space.c %D%/disk_space.h \
	%D%/due_restarts.c \
	%D%/gateways.c \
	%D%/host_changes.c \
	%D%/inspect.c %D%/inspect.h \
	%D%/jobs.c \
	%D%/local_space.c %D%/local_space.h \
	%D%/members.c \
	%D%/outside_changes.c %D%/outside_changes.h \
	%D%/overview.c \
	%D%/path_check.c \
	%D%/programs.c %D%/programs.h \
	%D%/renewal_info.c \
	%D%/report.h \
	%D%/roles.c %D%/roles.h \
	%D%/site_probe.c %D%/site_probe.h \
	%D%/site_status.c \
	%D%/unattended.c
