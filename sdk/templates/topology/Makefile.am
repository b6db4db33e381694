plugin_LTLIBRARIES = topology-@NAME@.la
topology_@NAME@_la_SOURCES = topology.c
topology_@NAME@_la_CPPFLAGS = $(MEMORIES_CFLAGS) $(MEMORIES_KIT_CFLAGS)
topology_@NAME@_la_CFLAGS = $(MEMORIES_PLUGIN_CFLAGS) -Wall -Wextra
topology_@NAME@_la_LDFLAGS = -module $(MEMORIES_PLUGIN_LDFLAGS)
topology_@NAME@_la_LIBADD = $(MEMORIES_KIT_LIBS)
embedded = topology-@NAME@.json topology-@NAME@.server.py
$(topology_@NAME@_la_OBJECTS): $(embedded)

dist_man_MANS = memories-topology-@NAME@.7
TESTS = tests/check.sh tests/plan.sh
AM_TESTS_ENVIRONMENT = \
	PLUGIN='$(abs_builddir)/.libs/topology-@NAME@.so'; export PLUGIN; \
	MEMORIES_PLUGIN_TOOL='$(MEMORIES_PLUGIN_TOOL)'; export MEMORIES_PLUGIN_TOOL;
TEST_EXTENSIONS = .sh
SH_LOG_COMPILER = $(SHELL)
EXTRA_DIST = README.md example.yaml plain.mk $(embedded) $(TESTS)

# Nothing reads a plugin's .la file, and libtool's loader could be led astray by it.
install-data-hook:
	rm -f $(DESTDIR)$(plugindir)/topology-@NAME@.la
uninstall-hook:
	rm -f $(DESTDIR)$(plugindir)/topology-@NAME@.so
# `make distcheck` installs below a directory of its own.
AM_DISTCHECK_CONFIGURE_FLAGS = --with-plugindir='$$dc_install_base/plugins'
