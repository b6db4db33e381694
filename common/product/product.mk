# What the parts of memories have to agree on: most of it is headers alone.
noinst_HEADERS = %D%/conditions.h %D%/container_ids.h \
	%D%/archive_role.h \
	%D%/gateway.h %D%/gunicorn.h %D%/log_header.h %D%/majority.h %D%/names.h %D%/notes.h %D%/own_files.h \
	%D%/room.h %D%/rules.h %D%/shipped_version.h %D%/site_defaults.h %D%/sites.h %D%/specifiers.h %D%/state.h
noinst_HEADERS += %D%/options.def %D%/options.h %D%/transfer.h %D%/workload.h

# Every program wraps its messages, so this is compiled with the base.
base_sources += %D%/wrap.c %D%/wrap.h
base_sources += %D%/project.c %D%/project.h
base_sources += %D%/backup_name.c %D%/backup_name.h %D%/packages.c %D%/packages.h

# The only code that knows the configured directories. Each program, library and plugin that asks for them has a copy.
noinst_LTLIBRARIES += common/product/libinstallation.la
common_product_libinstallation_la_SOURCES = %D%/architecture.c %D%/architecture.h %D%/installation.c %D%/installation.h \
	%D%/bundle.c %D%/bundle.h %D%/omission.c %D%/omission.h
common_product_libinstallation_la_CPPFLAGS = $(AM_CPPFLAGS) -DPREFIX='"$(prefix)"' -DBINDIR='"$(bindir)"' -DLIBDIR='"$(libdir)"' \
	-DPKGLIBEXECDIR='"$(pkglibexecdir)"' -DPLUGINDIR='"$(plugindir)"' -DIMAGEDIR='"$(imagedir)"' \
	-DTEMPLATEDIR='"$(kitdir)/sdk/templates"' -DEXAMPLEDIR='"$(pkgdatadir)/examples"'
common_product_libinstallation_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
$(common_product_libinstallation_la_OBJECTS): config.status

# The list that omission.c reads. A complete build removes the list of an earlier one, here and where it installs.
omitted_list = server/image/omitted
CLEANFILES += $(omitted_list)
if PARTIAL_BUILD
image_DATA += $(omitted_list)
$(omitted_list): config.status
	$(AM_V_GEN)$(MKDIR_P) $(@D) && printf '%s\n' $(OMITTED_PARTS) >$@
else
stale_list = omitted-list
endif
all-local: $(stale_list:%=remove-%)
install-data-local: $(stale_list:%=uninstall-%)
remove-omitted-list:
	@rm -f $(omitted_list)
uninstall-omitted-list:
	rm -f '$(DESTDIR)$(imagedir)/omitted'
.PHONY: remove-omitted-list uninstall-omitted-list

# The commit, for --version. Each make asks for it, and writes the file only if it is another one.
noinst_LTLIBRARIES += common/product/libcommit.la
common_product_libcommit_la_SOURCES = %D%/commit.h
nodist_common_product_libcommit_la_SOURCES = %D%/commit.c
CLEANFILES += %D%/commit.c
EXTRA_DIST += .commit .gitattributes scripts/commit.sh
print_commit = $(SHELL) $(srcdir)/scripts/commit.sh $(srcdir)
%D%/commit.c: ask-for-commit
	@commit=`$(print_commit)` && value=$${commit:+\"$$commit\"} && \
	  text=`printf '#include "%D%/commit.h"\nconst char *const source_commit = %s;' "$${value:-0}"` && \
	  { test "$$text" = "`cat $@ 2>/dev/null`" || { $(MKDIR_P) $(@D) && echo "$$text" >$@; }; }
dist-hook: dist-sources
	rm -f '$(distdir)/.commit' && $(print_commit) >'$(distdir)/.commit'
.PHONY: ask-for-commit

# The plugins that have a package, for the hint when one is missing.
nodist_common_product_libinstallation_la_SOURCES = %D%/packaged.c
CLEANFILES += %D%/packaged.c
%D%/packaged.c: debian/control
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -En \
	  -e '1i extern const char *const packaged_plugins[]; const char *const packaged_plugins[] = {' \
	  -e 's/^Package: memories-((provider|topology)-.*)/"\1",/p' -e '$$a 0 };' $< > $@.tmp && mv $@.tmp $@
