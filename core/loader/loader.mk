core_sources += \
	%D%/admission.c %D%/admission.h \
	%D%/call.c %D%/call.h \
	%D%/call_object.h \
	%D%/channel.c \
	%D%/decorator.h \
	%D%/descriptor.c %D%/descriptor.h \
	%D%/host.c \
	%D%/isolate.c %D%/isolate.h \
	%D%/isolate_process.c \
	%D%/isolate_services.c \
	%D%/isolate_wire.c %D%/isolate_wire.h \
	%D%/loader.c %D%/loader.h \
	%D%/metadata.c \
	%D%/name.c %D%/name.h \
	%D%/object.c \
	%D%/open.h \
	%D%/refuse.c \
	%D%/run.c %D%/run.h \
	%D%/schemas.c %D%/schemas.h \
	%D%/search.c %D%/search.h \
	%D%/slot.c %D%/slot.h \
	%D%/trust.c
