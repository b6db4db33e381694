operations_sources += \
	%D%/compose.h \
	%D%/container.c \
	%D%/environment.c \
	%D%/extends.c \
	%D%/import.c \
	%D%/import_state.c \
	%D%/leftovers.c \
	%D%/mounts.c \
	%D%/passwords.c \
	%D%/ports.c \
	%D%/scheduling.c \
	%D%/values.c \
	%D%/variables.c
