# The process of an isolated plugin.
pkglibexec_PROGRAMS += sdk/memories-plugin-host
sdk_memories_plugin_host_SOURCES = sdk/host/plugin_host.c
sdk_memories_plugin_host_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
sdk_memories_plugin_host_LDADD = $(core_libs)
