core_sources += \
	core/logs/consoles.c core/logs/consoles.h \
	core/logs/kept_logs.c core/logs/kept_logs.h \
	core/logs/log_names.c core/logs/log_names.h \
	core/logs/provider_logs.c core/logs/provider_logs.h \
	core/logs/service_logs.c core/logs/service_logs.h \
	core/logs/service_tail.c core/logs/service_tail.h
