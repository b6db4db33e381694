# Scripts that use the programs as a person does; each begins with `. "$srcdir/tests/env.sh"`. One line a test here.
end_to_end_tests = tests/end_to_end/backup.sh tests/end_to_end/backup_files.sh tests/end_to_end/backup_hooks.sh tests/end_to_end/certificates.sh tests/end_to_end/cli.sh tests/end_to_end/commands.sh tests/end_to_end/consensus.sh \
	tests/end_to_end/crash.sh tests/end_to_end/data.sh tests/end_to_end/embedding.sh tests/end_to_end/examples.sh tests/end_to_end/full_disk.sh tests/end_to_end/image.sh tests/end_to_end/isolate.sh \
	tests/end_to_end/languages.sh tests/end_to_end/cloud_exec.sh tests/end_to_end/cloud_programs.sh tests/end_to_end/cloud_operators.sh \
	tests/end_to_end/libcurl.sh tests/end_to_end/local_accounts.sh tests/end_to_end/local_machine.sh tests/end_to_end/logs.sh tests/end_to_end/members.sh tests/end_to_end/observe.sh \
	tests/end_to_end/plugins_doc.sh tests/end_to_end/recover.sh tests/end_to_end/rootless.sh tests/end_to_end/rotate.sh tests/end_to_end/standalone.sh \
	tests/end_to_end/swarmed.sh

end_to_end_tests += tests/end_to_end/events.sh tests/end_to_end/trial.sh tests/end_to_end/cloud_trial.sh
end_to_end_tests += tests/end_to_end/join.sh tests/end_to_end/cloud_later.sh
end_to_end_tests += tests/end_to_end/node_data.sh
end_to_end_tests += tests/end_to_end/changes.sh tests/end_to_end/export.sh tests/end_to_end/rollback.sh

# Minutes of Docker's work; our part of it is also in tests/unit/test_swarmed_*.c and in swarmed.sh.
once_tests += tests/end_to_end/backup_swarmed.sh tests/end_to_end/keys_swarmed.sh tests/end_to_end/swarmed_encrypted.sh
once_tests += tests/end_to_end/swarmed_failure.sh tests/end_to_end/swarmed_update.sh
once_tests += tests/end_to_end/swarmed_words.sh

# Minutes of waiting for nodes that do not answer.
once_tests += tests/end_to_end/backup_clouds.sh tests/end_to_end/cloud_moved.sh

# A machine has to boot.
once_tests += tests/end_to_end/units_booted.sh

TESTS += $(end_to_end_tests)
EXTRA_DIST += $(end_to_end_tests)
EXTRA_DIST += tests/end_to_end/machine.sh tests/end_to_end/swarm.sh tests/end_to_end/watch_http.py \
	tests/end_to_end/at_terminal.py tests/end_to_end/keep_writing.py tests/end_to_end/embedding_dlopen.c

# The program with crash points.
EXTRA_PROGRAMS += tests/end_to_end/memories-crash
check_DATA += tests/end_to_end/memories-crash$(EXEEXT)
CLEANFILES += tests/end_to_end/memories-crash$(EXEEXT)
tests_end_to_end_memories_crash_SOURCES = $(crash_points) tests/end_to_end/no_background.c
tests_end_to_end_memories_crash_CPPFLAGS = $(crash_cppflags)
tests_end_to_end_memories_crash_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS) $(SQLITE_CFLAGS)
tests_end_to_end_memories_crash_LDADD = cli/libcli.la core/libcore.la $(core_libs)
EXTRA_DIST += tests/end_to_end/crash_walk.py
