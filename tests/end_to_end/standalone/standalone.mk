# The topology standalone on this machine, and the image of its default server.
sanitized_tests += %D%/data.sh %D%/image.sh %D%/life.sh %D%/uses.sh %D%/workload_updates.sh
plain_tests += %D%/database.sh %D%/database_tcp.sh %D%/dockerfile.sh %D%/in_vain.sh %D%/keep.sh %D%/static_site.sh
plain_tests += %D%/hung_database.sh %D%/killed_rotation.sh %D%/node_passwords.sh %D%/power_cut.sh %D%/verdict_writes.sh
sanitized_tests += %D%/terminal.sh
plain_tests += %D%/verdict.sh %D%/verdict_database.sh %D%/verdict_gateway.sh %D%/verdict_login.sh
EXTRA_DIST += tests/end_to_end/lib/verdict.sh tests/end_to_end/lib/application.sh tests/end_to_end/lib/dockerfile.sh

# Images in containers
system_tests += %D%/container_faults.sh %D%/containers.sh %D%/like_podman.sh %D%/registry.sh
plain_tests += %D%/containers_earlier.sh %D%/containers_unprivileged.sh %D%/image_keys.sh %D%/variables.sh
EXTRA_DIST += tests/end_to_end/lib/containers.sh tests/end_to_end/lib/image_server.py tests/end_to_end/lib/images.sh
EXTRA_DIST += tests/end_to_end/lib/other_user.sh

# A new version beside the old one
sanitized_tests += %D%/foreign_listener.sh %D%/overlap.sh
plain_tests += %D%/change_keys.sh %D%/change_order.sh %D%/overlap_faults.sh %D%/overlap_sites.sh
system_tests += %D%/overlap_booted.sh
EXTRA_DIST += %D%/change_keys.txt %D%/overlap_app.py tests/end_to_end/lib/overlap.sh
sanitized_tests += %D%/one_node.sh
