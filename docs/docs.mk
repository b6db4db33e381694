EXTRA_DIST += CHANGELOG.md CONTRIBUTING.md HACKING.md SECURITY.md quickstart.sh run-tests.sh scripts/common.sh scripts/lint_copies.py scripts/lint_tests.py scripts/lint_wording.py scripts/wording.txt scripts/tiers.py scripts/failed_tests.sh \
	scripts/apt.sh scripts/cross-root.sh scripts/cross-setup.sh scripts/debian13-json-c.sh scripts/fresh.sh scripts/install-clients.sh scripts/fetch-story.sh scripts/lint.sh scripts/lint-later.list scripts/pool.py scripts/durations.py \
	docs/architecture.md docs/images/picture.svg docs/sdk/Doxyfile docs/sdk/doxygen.awk
EXTRA_DIST += scripts/generate_man_options.py scripts/roff.py
EXTRA_DIST += docs/images/first-deployment.svg scripts/picture/draw.py scripts/picture/record.sh
dist_man_MANS += docs/man/memories-kit-driver.3 docs/man/memories-kit-machine.3
dist_man_MANS += docs/man/memories-backups.1
dist_man_MANS += docs/man/memories.1 docs/man/memories.3 docs/man/memories.yaml.5 docs/man/memories-autoscale.1 docs/man/memories-backup.1 docs/man/memories-restore.1 docs/man/memories-delete.1 \
	docs/man/memories-action.1 docs/man/memories-agent.1 docs/man/memories-defragment.1 docs/man/memories-migrate.1 docs/man/memories-deploy.1 docs/man/memories-doctor.1 docs/man/memories-events.1 docs/man/memories-export.1 docs/man/memories-heal.1 docs/man/memories-help.1 docs/man/memories-import.1 docs/man/memories-list.1 \
	docs/man/memories-logs.1 docs/man/memories-metrics.1 docs/man/memories-plan.1 docs/man/memories-plugins.1 docs/man/memories-recover.1 \
	docs/man/memories-env.1 docs/man/memories-exec.1 docs/man/memories-run.1 docs/man/memories-resume.1 docs/man/memories-rotate.1 \
	docs/man/memories-init.1 docs/man/memories-releases.1 docs/man/memories-rollback.1 \
	docs/man/memories-scale.1 docs/man/memories-schema.1 docs/man/memories-services.1 \
	docs/man/memories-show.1 docs/man/memories-restart.1 docs/man/memories-wait.1 docs/man/memories-start.1 docs/man/memories-state.1 docs/man/memories-status.1 docs/man/memories-stop.1 \
	docs/man/memories-update.1 docs/man/memories-validate.1 docs/man/memories-version.1

# The manual is installed in the same folders as here, so that its links hold. tests/installed.sh follows them.
dist_doc_DATA = docs/glossary.md docs/known-problems.md docs/performance.md
manual_parts = guide operating operating/application operating/team providers topologies topologies/postgres sdk server internals
manual_patterns = $(manual_parts:%=$(srcdir)/docs/%/*.md) $(srcdir)/docs/providers/*.json
manual_pages = $(patsubst $(srcdir)/docs/%,%,$(wildcard $(manual_patterns)))
EXTRA_DIST += $(manual_pages:%=docs/%)

install-data-local: install-manual
install-manual:
	for part in $(manual_parts); do $(MKDIR_P) '$(DESTDIR)$(docdir)'/$$part || exit 1; done
	for page in $(manual_pages); do $(INSTALL_DATA) '$(srcdir)'/docs/$$page '$(DESTDIR)$(docdir)'/$$page || exit 1; done

uninstall-local: uninstall-manual
uninstall-manual:
	for page in $(manual_pages); do rm -f '$(DESTDIR)$(docdir)'/$$page; done
.PHONY: install-manual uninstall-manual

# The index is installed without its last section, whose pages are not.
EXTRA_DIST += docs/README.md
nodist_doc_DATA = docs/installed/README.md
CLEANFILES += docs/installed/README.md
docs/installed/README.md: docs/README.md
	$(AM_V_GEN)$(MKDIR_P) docs/installed && sed '/^## In the source tree/,$$d' '$(srcdir)/docs/README.md' >$@

# The reference of the installed headers, in reference/html.
reference:
	mkdir -p reference
	srcdir='$(abs_srcdir)' builddir='$(abs_builddir)' output='$(abs_builddir)/reference' doxygen '$(srcdir)/docs/sdk/Doxyfile'
.PHONY: reference
