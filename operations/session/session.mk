operations_sources += \
	%D%/balancer.c %D%/addresses.h \
	%D%/discover.c %D%/discover.h \
	%D%/environment.c \
	%D%/filter.c \
	%D%/forwarding.c %D%/forwarding.h \
	%D%/kept_advice.c \
	%D%/lease.c \
	%D%/lease_renewer.c %D%/lease_renewer.h \
	%D%/lineages.c %D%/lineages.h \
	%D%/log_request.c %D%/log_request.h \
	%D%/login.c %D%/login.h \
	%D%/recorded_plugin.c %D%/recorded_plugin.h \
	%D%/secrets.c %D%/secrets.h \
	%D%/session.c %D%/session.h \
	%D%/static_ips.c \
	%D%/topology_request.c %D%/topology_request.h \
	%D%/verdict.c
