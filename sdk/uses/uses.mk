operations_sources += \
	sdk/uses/firewall.c \
	sdk/uses/report.c \
	sdk/uses/variables.c
