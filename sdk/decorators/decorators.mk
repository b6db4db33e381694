operations_sources += \
	sdk/decorators/decorate.c \
	sdk/decorators/fault.c sdk/decorators/fault.h \
	sdk/decorators/trace.c sdk/decorators/trace.h
