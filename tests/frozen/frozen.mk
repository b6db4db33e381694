# The behaviour of earlier releases: README.md.
plain_tests += %D%/application.sh %D%/commands.sh %D%/core.sh %D%/harness.sh %D%/python.sh %D%/server.sh %D%/sources.sh
system_tests += %D%/aws.sh %D%/consensus.sh %D%/postgres.sh %D%/site.sh %D%/ssh.sh %D%/swarm.sh
EXTRA_DIST += %D%/README.md %D%/build-releases %D%/corrections.txt %D%/env.sh %D%/freeze %D%/prelude.sh %D%/releases.txt \
	%D%/replay.py %D%/results.py %D%/test_harness.py %D%/transcript.py
# The scenarios, and each release's recordings.
EXTRA_DIST += $(wildcard $(srcdir)/%D%/*/*.txt)
