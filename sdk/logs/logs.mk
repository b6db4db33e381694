operations_sources += \
	sdk/logs/log_lines.c \
	sdk/logs/log_merge.c sdk/logs/log_merge.h \
	sdk/logs/logs.c
