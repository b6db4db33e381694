# The provider local: its kinds of isolation, its users, networks and logs.
sanitized_tests += %D%/join.sh %D%/logs.sh %D%/orphans.sh %D%/recover.sh %D%/root.sh %D%/trial.sh %D%/users.sh
plain_tests += %D%/frozen.sh %D%/hangs.sh %D%/removed_programs.sh %D%/server_without_haproxy.sh
system_tests += %D%/accounts.sh %D%/machine.sh %D%/rootless.sh %D%/units_booted.sh
sanitized_tests += %D%/plugin_commands.sh
plain_tests += %D%/redis.sh
EXTRA_DIST += %D%/topology-redis.c
