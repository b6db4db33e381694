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
	%D%/services.c \
	%D%/standalone.c \
	%D%/standalone.h \
	%D%/standalone_dependencies.c \
	%D%/standalone_images.c \
	%D%/standalone_lifecycle.c \
	%D%/standalone_mounts.c \
	%D%/standalone_ports.c \
	%D%/standalone_references.c \
	%D%/standalone_texts.c \
	%D%/swarm.c \
	%D%/swarm.h \
	%D%/swarm_health.c \
	%D%/swarm_mounts.c \
	%D%/swarm_scheduling.c \
	%D%/values.c \
	%D%/variables.c
