# Backup and restore, for each topology, on this machine and on simulated clouds.
sanitized_tests += %D%/bundles.sh %D%/consensus.sh %D%/files.sh %D%/hooks.sh %D%/node_data.sh %D%/secrets.sh %D%/url.sh
plain_tests += %D%/clouds.sh %D%/durable.sh %D%/full_disk.sh %D%/guarded_bucket.sh %D%/node_data_here.sh %D%/postgresql.sh
system_tests += %D%/booted.sh %D%/machine_links_booted.sh %D%/own_key_booted.sh %D%/swarmed.sh
sanitized_tests += %D%/inventory.sh %D%/kept_loss.sh %D%/node_mounts.sh %D%/silent_server.sh %D%/way_back.sh
sanitized_tests += %D%/plugin_versions.sh
system_tests += %D%/lost_node.sh

# Into another topology.
sanitized_tests += %D%/transfer.sh %D%/transfer_formats.sh
system_tests += %D%/transfer_image.sh %D%/transfer_swarmed.sh
EXTRA_DIST += %D%/transfer_formats.py tests/end_to_end/lib/transfer.sh
