# Machine drivers, on a service that boots containers.
system_tests += %D%/check.sh %D%/clusters.sh %D%/consensus.sh %D%/leftovers.sh %D%/site.sh %D%/standalone.sh %D%/traps.sh \
	%D%/shutdown.sh %D%/unmet.sh %D%/walk.sh
EXTRA_DIST += %D%/hoster.py %D%/provider-hoster.exec tests/end_to_end/lib/hoster.sh
