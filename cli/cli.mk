# The program `memories`. libcli.la holds it whole, so that tests can put another library in place of libmemories-core.
noinst_LTLIBRARIES += cli/libcli.la
cli_libcli_la_SOURCES = \
	cli/arguments.c cli/arguments.h \
	cli/background.c \
	cli/command.h \
	cli/commands.c \
	cli/configuration.c cli/configuration.h \
	cli/confirm.c cli/confirm.h \
	cli/help.c \
	cli/infrastructure.h \
	cli/interrupt.c \
	cli/main.c \
	cli/options.c \
	cli/origin.c \
	cli/passphrase.c cli/passphrase.h \
	cli/progress.c cli/progress.h \
	cli/progress_region.c cli/progress_region.h \
	cli/progress_steps.c cli/progress_steps.h \
	cli/project.c cli/project.h \
	cli/report.c cli/report.h \
	cli/suggest.c \
	cli/work.c cli/work.h \
	cli/commands/action.c \
	cli/commands/agent.c \
	cli/commands/autoscale.c \
	cli/commands/backup.c \
	cli/commands/defragment.c \
	cli/commands/doctor.c \
	cli/commands/env.c \
	cli/commands/events.c \
	cli/commands/exec.c \
	cli/commands/import.c \
	cli/commands/init.c \
	cli/commands/logs.c \
	cli/commands/look.c \
	cli/commands/maintenance.c \
	cli/commands/metrics.c \
	cli/commands/migrate.c \
	cli/commands/plan.c \
	cli/commands/plugins.c \
	cli/commands/recover.c \
	cli/commands/releases.c \
	cli/commands/scale.c \
	cli/commands/services.c \
	cli/commands/state.c \
	cli/commands/status.c cli/commands/status.h \
	cli/commands/status_summary.c \
	cli/commands/trial.c \
	cli/commands/work.c \
	cli/completion/complete.c cli/completion/complete.h \
	cli/completion/complete_set.c cli/completion/complete_set.h \
	cli/terminal/form.c cli/terminal/form.h \
	cli/terminal/moment.c \
	cli/terminal/option_table.c cli/terminal/option_table.h \
	cli/terminal/plot.c cli/terminal/plot.h \
	cli/terminal/screen.c cli/terminal/screen.h \
	cli/terminal/table.c cli/terminal/table.h \
	cli/terminal/when.c cli/terminal/when.h
cli_libcli_la_LIBADD = common/base/libbase.la common/product/libcommit.la common/product/libinstallation.la
cli_libcli_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)

bin_PROGRAMS += cli/memories
cli_memories_SOURCES =
cli_memories_LDFLAGS = $(AM_LDFLAGS) $(bin_RUNPATH)
cli_memories_LDADD = cli/libcli.la core/libmemories-core.la $(JSON_C_LIBS) -lpthread -lm

pkglibexec_PROGRAMS += cli/watchdog/memories-watchdog
cli_watchdog_memories_watchdog_SOURCES = cli/watchdog/main.c
cli_watchdog_memories_watchdog_LDFLAGS = $(AM_LDFLAGS) $(pkglibexec_RUNPATH)
cli_watchdog_memories_watchdog_LDADD = core/libmemories-core.la

# One script a shell; each asks `memories __complete`, so that they say what the program says.
EXTRA_DIST += cli/completion/memories.bash cli/completion/memories.zsh cli/completion/memories.fish
install-data-local: install-completions
install-completions:
	$(MKDIR_P) '$(DESTDIR)$(bashcompletiondir)' '$(DESTDIR)$(zshcompletiondir)' '$(DESTDIR)$(fishcompletiondir)'
	$(INSTALL_DATA) $(srcdir)/cli/completion/memories.bash '$(DESTDIR)$(bashcompletiondir)/memories'
	$(INSTALL_DATA) $(srcdir)/cli/completion/memories.zsh '$(DESTDIR)$(zshcompletiondir)/_memories'
	$(INSTALL_DATA) $(srcdir)/cli/completion/memories.fish '$(DESTDIR)$(fishcompletiondir)/memories.fish'
uninstall-local: uninstall-completions
uninstall-completions:
	rm -f '$(DESTDIR)$(bashcompletiondir)/memories' '$(DESTDIR)$(zshcompletiondir)/_memories' \
	  '$(DESTDIR)$(fishcompletiondir)/memories.fish'
.PHONY: install-completions uninstall-completions
