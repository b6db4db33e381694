# The program with a scripted library behind it: what it prints, how it ends, how it behaves on a terminal.
EXTRA_PROGRAMS += tests/cli/memories-fake
check_DATA += tests/cli/memories-fake$(EXEEXT)
CLEANFILES += tests/cli/memories-fake$(EXEEXT)
tests_cli_memories_fake_SOURCES = tests/cli/fake_core.c tests/cli/fake_core.h tests/cli/fake_swarm.c
tests_cli_memories_fake_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
tests_cli_memories_fake_LDADD = cli/libcli.la $(library_libs) -lm

sanitized_tests += tests/cli/abbreviations.sh
sanitized_tests += tests/cli/background.sh
sanitized_tests += tests/cli/completion.sh
sanitized_tests += tests/cli/dumps.sh
sanitized_tests += tests/cli/manuals.sh
sanitized_tests += tests/cli/moments.sh
sanitized_tests += tests/cli/output.sh
sanitized_tests += tests/cli/streams.sh
sanitized_tests += tests/cli/terminal.sh
sanitized_tests += tests/cli/usage.sh
EXTRA_DIST += tests/cli/released_options.txt tests/cli/terminal.py
