operations_sources += \
	%D%/decorate.c \
	%D%/fault.c \
	%D%/trace.c %D%/decorators.h
