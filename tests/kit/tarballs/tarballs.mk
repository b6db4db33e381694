# The plugins' source tarballs (plugins/tarball).
plain_tests += %D%/aws_standalone.sh
plain_tests += %D%/azure.sh
plain_tests += %D%/clusters.sh
plain_tests += %D%/gcp.sh
plain_tests += %D%/ssh.sh
EXTRA_DIST += %D%/lib.sh
