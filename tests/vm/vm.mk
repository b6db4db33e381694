# Only ./run-tests.sh --vm runs these; elsewhere they are skipped.
system_tests += %D%/full_disk_boot.sh %D%/hungry_commands.sh %D%/leak.sh %D%/power_cut_in_update.sh %D%/two_versions.sh
EXTRA_DIST += %D%/machine.sh %D%/shop.py %D%/site.sh scripts/vm-image.sh
