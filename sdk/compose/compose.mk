operations_sources += \
	sdk/compose/compose.h \
	sdk/compose/container.c \
	sdk/compose/environment.c \
	sdk/compose/extends.c \
	sdk/compose/import.c \
	sdk/compose/import_state.c \
	sdk/compose/leftovers.c \
	sdk/compose/mounts.c \
	sdk/compose/passwords.c \
	sdk/compose/ports.c \
	sdk/compose/scheduling.c \
	sdk/compose/values.c \
	sdk/compose/variables.c
