operations_sources += \
	sdk/inspect/alerts.c \
	sdk/inspect/audit.c \
	sdk/inspect/doctor.c \
	sdk/inspect/environment.c sdk/inspect/environment.h \
	sdk/inspect/metrics.c sdk/inspect/metrics.h \
	sdk/inspect/services.c
