operations_sources += \
	%D%/accounts.c \
	%D%/admission.c \
	%D%/history.c \
	%D%/report.c \
	%D%/uses.h \
	%D%/variables.c
