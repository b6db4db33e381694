operations_sources += \
	%D%/decorate.c \
	%D%/fault.c %D%/fault.h \
	%D%/trace.c %D%/trace.h
