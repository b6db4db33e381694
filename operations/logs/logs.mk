operations_sources += \
	%D%/consoles.c %D%/consoles.h \
	%D%/kept_logs.c %D%/kept_logs.h \
	%D%/log_names.c %D%/log_names.h \
	%D%/provider_logs.c %D%/provider_logs.h \
	%D%/service_logs.c %D%/service_logs.h \
	%D%/service_tail.c %D%/service_tail.h
