# What keeps a deployment's namespaces where nobody is root.
if WITH_LOCAL
pkglibexec_PROGRAMS += plugins/providers/local/rootless/memories-rootless
endif
plugins_providers_local_rootless_memories_rootless_SOURCES = \
	plugins/providers/local/node/namespace.c \
	plugins/providers/local/node/namespace.h \
	plugins/providers/local/rootless/main.c \
	plugins/providers/local/rootless/relay.c \
	plugins/providers/local/rootless/userns.c
plugins_providers_local_rootless_memories_rootless_CFLAGS = $(plugin_cflags)
plugins_providers_local_rootless_memories_rootless_LDADD = plugins/providers/local/liblocal.la common/base/libbase.la $(JSON_C_LIBS)
