# How a user's own files and settings get to a node.
sanitized_tests += %D%/cloud.sh %D%/versions.sh
plain_tests += %D%/guide.sh %D%/receiver.sh
plain_tests += %D%/former_system.sh %D%/languages.sh %D%/lock_files.sh %D%/tools.sh %D%/ranges.sh %D%/versions_seeded.sh
sanitized_tests += %D%/jobs.sh %D%/rebuild.sh %D%/register.sh %D%/retire.sh %D%/secrets.sh %D%/defaults.sh
plain_tests += %D%/images.sh %D%/own_programs.sh
EXTRA_DIST += %D%/test_images.py %D%/test_jobs.py %D%/test_ranges.py %D%/test_tools.py
check_DATA += node/receiver.py node/updater.py
EXTRA_DIST += %D%/receiver_node.py %D%/test_receiver.py %D%/versions.py
plain_tests += %D%/written.sh
system_tests += %D%/builder.sh %D%/swarm_jobs.sh %D%/swarm_rootless.sh
EXTRA_DIST += %D%/test_builder.py tests/end_to_end/lib/receiver.sh
