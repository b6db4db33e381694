# plain.mk - builds the plugin with make, pkg-config and a compiler alone, in the directory where it is called:
#
#     make -f plain.mk                     and from elsewhere: make -f /path/to/plain.mk
#     make -f plain.mk LDLIBS=-ljansson    with further libraries
#     make -f plain.mk check
#     make -f plain.mk install [DESTDIR=…] [plugindir=…] [mandir=…]
#
# PKG_CONFIG_PATH says where memories-core.pc and memories-kit.pc are when they are not in a standard place.
srcdir := $(patsubst %/,%,$(dir $(lastword $(MAKEFILE_LIST))))
# Sources alone: a plugin that was built beside them is not this directory's.
vpath %.c $(srcdir)
PKG_CONFIG ?= pkg-config
CFLAGS ?= -O2 -g -Wall -Wextra
mandir ?= /usr/local/share/man
# pkg-config's directories may be relative, and have a backslash before each space.
directory = $(shell $(PKG_CONFIG) --variable=$1 memories-core | xargs realpath -ms)
plugindir ?= $(call directory,plugindir)
MEMORIES_PLUGIN_TOOL ?= $(shell PATH='$(call directory,tooldir)':"$$PATH"; command -v memories-plugin || echo memories-plugin)

plugin = @KIND@-@NAME@.so
objects = $(notdir $(patsubst %.c,%.o,$(wildcard $(srcdir)/*.c)))
packages = $(shell $(PKG_CONFIG) --cflags memories-kit)
plugin_cflags = -D_GNU_SOURCE $(shell $(PKG_CONFIG) --variable=plugin_cflags memories-core)
plugin_ldflags = $(shell $(PKG_CONFIG) --variable=plugin_ldflags memories-core)

all: $(plugin)

$(plugin): $(objects)
	$(CC) $(plugin_ldflags) $(LDFLAGS) -o $@ $(objects) $(shell $(PKG_CONFIG) --libs memories-kit) $(LDLIBS)

# With link-time optimization, the assembler would not find the files of MEMORIES_KIT_EMBED.
%.o: %.c $(wildcard $(srcdir)/*.h $(srcdir)/*.json $(srcdir)/*.py) $(lastword $(MAKEFILE_LIST))
	$(CC) -I'$(srcdir)' $(packages) $(plugin_cflags) $(CPPFLAGS) $(CFLAGS) -fno-lto -c -o $@ $<

check: $(plugin)
	@for test in $(srcdir)/tests/*.sh; do \
	  status=0; PLUGIN='$(CURDIR)/$(plugin)' MEMORIES_PLUGIN_TOOL='$(MEMORIES_PLUGIN_TOOL)' srcdir='$(srcdir)' \
	    sh "$$test" || status=$$?; \
	  case $$status in 0) echo "PASS: $$test";; 77) echo "SKIP: $$test";; *) echo "FAIL: $$test"; exit 1;; esac; \
	done

install: $(plugin)
	mkdir -p '$(DESTDIR)$(plugindir)'
	install -m 644 $(plugin) '$(DESTDIR)$(plugindir)'
	mkdir -p '$(DESTDIR)$(mandir)/man7'
	install -m 644 '$(srcdir)/memories-@KIND@-@NAME@.7' '$(DESTDIR)$(mandir)/man7'

clean:
	rm -f $(plugin) $(objects)

.PHONY: all check install clean
