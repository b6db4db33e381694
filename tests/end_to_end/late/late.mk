# Addresses that a service assigns, on a provider that is no machine driver.
sanitized_tests += %D%/check.sh %D%/consensus.sh %D%/refusal.sh %D%/scale.sh
sanitized_tests += %D%/lost_login.sh %D%/without_update.sh
EXTRA_DIST += %D%/lib.sh %D%/provider-lease.exec
