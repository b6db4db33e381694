# The agent, as a person uses it. Each test has the steps of lib/agent.sh.

# The schedule
sanitized_tests += %D%/schedule.sh
sanitized_tests += %D%/missing_plugin.sh %D%/standby_plugin.sh

# Keys, the command and its unit
sanitized_tests += %D%/keys.sh
sanitized_tests += %D%/install.sh
system_tests += %D%/install_booted.sh

# Repairs
sanitized_tests += %D%/healing.sh %D%/killed_restart.sh
system_tests += %D%/healing_cloud.sh %D%/healing_swarm.sh
system_tests += %D%/path_booted.sh
sanitized_tests += %D%/resume.sh %D%/start.sh

# Upkeep
sanitized_tests += %D%/certificates.sh %D%/defragment.sh %D%/purge.sh %D%/scaling.sh
system_tests += %D%/day.sh %D%/short_day.sh
EXTRA_DIST += %D%/day/agent.py %D%/day/basics.py %D%/day/checks.py %D%/day/day.py %D%/day/faults.py %D%/day/workload.py \
	%D%/day/world.py %D%/day/writers.py

# Sequences of faults
system_tests += %D%/sequences.sh %D%/few_sequences.sh
EXTRA_DIST += %D%/sequences/clients.py %D%/sequences/life.py %D%/sequences/machine.py %D%/sequences/oracle.py \
	%D%/sequences/bucket.py %D%/sequences/person.py %D%/sequences/provider-nearby.c \
	%D%/sequences/shop.py %D%/sequences/truth.py %D%/sequences/witness.py \
	%D%/sequences/plan.py %D%/sequences/search.py %D%/sequences/subjects.py %D%/sequences/watch.py

# Backups
sanitized_tests += %D%/backups.sh %D%/backup_copies.sh %D%/backup_proofs.sh %D%/backup_runtime.sh %D%/lost_files.sh
sanitized_tests += %D%/backup_after_failure.sh %D%/restore_test_files.sh
plain_tests += %D%/backup_cloud.sh %D%/stalled_disk.sh
system_tests += %D%/swarm_backup_after_failure.sh

# Notices
sanitized_tests += %D%/alerts.sh %D%/courier.sh %D%/full_disk.sh %D%/notices.sh %D%/space.sh %D%/watch.sh

# The page and metrics
sanitized_tests += %D%/web.sh %D%/web_cloud.sh
system_tests += %D%/page.sh
EXTRA_DIST += %D%/page.py %D%/served.py %D%/web.py

# Cost
sanitized_tests += %D%/at_rest.sh %D%/cloud_looks.sh
sanitized_tests += %D%/archive.sh %D%/backup_times.sh
sanitized_tests += %D%/backup_url.sh
plain_tests += %D%/open_ports.sh
