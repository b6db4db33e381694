# The command that replays the report of a trial, and its tests.
EXTRA_DIST += %D%/host.py %D%/recorded.py %D%/replay.py %D%/replay.sh %D%/report.py %D%/rows.py %D%/shapes.py
plain_tests += %D%/simulated.sh
system_tests += %D%/moto.sh
