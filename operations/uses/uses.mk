operations_sources += \
	%D%/firewall.c \
	%D%/report.c \
	%D%/uses.h \
	%D%/variables.c
