# Domains and their certificates.
sanitized_tests += %D%/limits.sh %D%/ordering.sh %D%/recheck.sh %D%/renewal.sh %D%/renewal_alone.sh %D%/resolver.sh
sanitized_tests += %D%/cdn.sh %D%/names.sh %D%/revocation.sh
EXTRA_DIST += %D%/stale_dns.py
plain_tests += %D%/clouds.sh
sanitized_tests += %D%/named_addresses.sh
plain_tests += %D%/server.sh
sanitized_tests += %D%/standalone.sh %D%/maintenance.sh
system_tests += %D%/swarm.sh %D%/swarm_public.sh %D%/swarm_server.sh
EXTRA_DIST += %D%/named_app.py
sanitized_tests += %D%/restore_test.sh
plain_tests += %D%/agent.sh %D%/cluster.sh %D%/django.sh
sanitized_tests += %D%/keys.sh %D%/own_certificate.sh
plain_tests += %D%/browser.sh %D%/public.sh %D%/slow_visitors.sh
EXTRA_DIST += %D%/pages.py
