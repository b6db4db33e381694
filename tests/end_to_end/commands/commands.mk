# What the commands and their options do with any provider and topology, also when they are cut off.
sanitized_tests += %D%/action.sh %D%/all.sh %D%/changes.sh %D%/events.sh %D%/export.sh %D%/full_disk.sh %D%/isolate.sh \
	%D%/import.sh %D%/libcurl.sh %D%/life.sh %D%/observe.sh %D%/rollback.sh
sanitized_tests += %D%/environments.sh %D%/init.sh %D%/init_rules.sh %D%/keys.sh %D%/project.sh
sanitized_tests += %D%/defaults.sh %D%/plugin_versions.sh %D%/slow_restore.sh %D%/slow_slots.sh %D%/waits.sh
system_tests += %D%/init_compose.sh
EXTRA_DIST += %D%/init_cases.txt
plain_tests += %D%/blocked_peers.sh %D%/blocked_port.sh %D%/given_up.sh %D%/team.sh %D%/waiting_on.sh
sanitized_tests += %D%/pipes_and_locks.sh
sanitized_tests += %D%/migrate.sh
system_tests += %D%/crash.sh %D%/migrate_application.sh %D%/migrate_crash.sh
EXTRA_DIST += tests/end_to_end/lib/migration.sh
EXTRA_DIST += %D%/at_terminal.py %D%/crash_walk.py %D%/topology-acting.c %D%/topology_idle.py %D%/topology_waiting.py
sanitized_tests += %D%/protect.sh
sanitized_tests += %D%/dropped_values.sh %D%/secrets_file.sh
