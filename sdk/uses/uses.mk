core_sources += \
	sdk/uses/firewall.c \
	sdk/uses/variables.c
