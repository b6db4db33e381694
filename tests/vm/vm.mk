# Only ./run-tests.sh --vm runs these; elsewhere they are skipped.
system_tests += %D%/arm64.sh %D%/clock_jump.sh %D%/cut_in_swap.sh %D%/full_disk_boot.sh %D%/power_cut_in_update.sh
system_tests += %D%/hungry_commands.sh %D%/leak.sh %D%/leak_in_container.sh %D%/leak_without_receiver.sh %D%/two_versions.sh
system_tests += %D%/cuts_in_deploy.sh %D%/cuts_in_renewal.sh %D%/cuts_in_restore.sh %D%/cuts_in_update.sh
system_tests += %D%/cuts_under_consensus.sh %D%/cuts_under_server.sh %D%/cuts_with_archive.sh
system_tests += %D%/aws_node.sh %D%/azure_node.sh %D%/gcp_node.sh %D%/driver.sh
EXTRA_DIST += %D%/accelerator.sh %D%/cloud_node.sh %D%/cloud_disks/61-cloud-disks.rules %D%/cloud_disks/ebs-model@.service
EXTRA_DIST += %D%/cloud_disks/ebs_identify.py scripts/cloud-root.sh
EXTRA_DIST += %D%/cuts.sh %D%/machine.sh %D%/monitor.py %D%/notes.sh %D%/shop.py %D%/shop.sh %D%/site.sh scripts/vm-image.sh
