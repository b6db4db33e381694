# The topology postgres, with real PostgreSQL, Patroni and etcd.
sanitized_tests += %D%/life.sh %D%/changes.sh
system_tests += %D%/failover.sh %D%/faults.sh
EXTRA_DIST += %D%/writers.py
sanitized_tests += %D%/backup.sh %D%/blocked.sh %D%/damage.sh %D%/data_loss.sh %D%/restore.sh %D%/young_primary.sh
plain_tests += %D%/loader.sh %D%/interrupted_move.sh %D%/late_founder.sh %D%/user_data.sh
system_tests += %D%/cloud_booted.sh %D%/hosts_booted.sh %D%/shipped.sh %D%/launcher_in_etcd.sh
plain_tests += %D%/adopted_slots.sh %D%/balancer.sh %D%/diverged_clone.sh %D%/rewind.sh %D%/slots.sh %D%/timelines.sh

# What a workload's `database` has too
EXTRA_DIST += tests/end_to_end/lib/either_postgres.sh
plain_tests += %D%/full_disk.sh %D%/import.sh %D%/settings.sh %D%/upgrade.sh
plain_tests += %D%/postgis.sh %D%/restorable.sh %D%/upgrade_rollback.sh

# Applications that use it
EXTRA_DIST += tests/end_to_end/lib/uses.sh
plain_tests += %D%/applications.sh %D%/ended_passwords.sh %D%/users.sh %D%/uses_defaults.sh
plain_tests += %D%/verdict.sh
system_tests += %D%/uses_cloud.sh %D%/uses_migrated.sh %D%/uses_ssh.sh %D%/uses_swarm.sh
system_tests += %D%/drivers.sh
EXTRA_DIST += %D%/drivers/Ask.java %D%/drivers/ask.js %D%/drivers/ask.py %D%/drivers/ask.rb %D%/drivers/package.json \
	%D%/drivers/package-lock.json
