# What the tests of several folders source, import or run. No file here is a test.
EXTRA_DIST += %D%/inbox.py %D%/inbox.sh
EXTRA_DIST += %D%/agent.sh %D%/looks.sh %D%/full_disk.sh %D%/gated.sh %D%/power_cut.sh
EXTRA_DIST += %D%/aws.sh %D%/aws_cloud.py %D%/azure.sh %D%/azure_cloud.py %D%/cloud.sh %D%/cloud_balancer.sh %D%/cloud_booted.sh \
	%D%/cloud_doubt.py %D%/cloud_life.sh %D%/cloud_recover.sh %D%/cloud_refusals.py %D%/cloud_role.sh \
	%D%/cloud_static_ips.sh %D%/cloud_swarmed.sh %D%/cloud_walk.py %D%/fork_server.py %D%/gcp.sh %D%/gcp_cloud.py \
	%D%/full_etcd.sh %D%/golden.sh %D%/guide.sh %D%/healing.sh %D%/machine.sh %D%/registry.sh %D%/server.sh %D%/simulated_cloud.py %D%/swarm.sh \
	%D%/worker.sh %D%/load.py %D%/load.sh %D%/local_balancer.sh %D%/load_notes.sh %D%/load_swarm.sh %D%/shop.c %D%/shop.sh
EXTRA_DIST += %D%/agent_backups.sh
EXTRA_DIST += %D%/crashes.sh
EXTRA_DIST += %D%/haproxy-has-http2 %D%/http2.py %D%/own_site.sh
EXTRA_DIST += %D%/postgres_data.sh
EXTRA_DIST += %D%/archive.sh %D%/cheap_restic_key.py %D%/bucket.sh %D%/bucket_steps.sh %D%/seaweedfs.sh %D%/azurite.sh %D%/vendors.sh
EXTRA_DIST += %D%/cloud_trial.sh
EXTRA_DIST += %D%/hosts.sh %D%/with-hosts %D%/watchdog
EXTRA_DIST += %D%/postgres.sh %D%/postgres_newer.sh
EXTRA_DIST += %D%/acme.sh %D%/acme_gateways.sh %D%/sites.sh
EXTRA_DIST += %D%/cloud_django.sh %D%/django.sh %D%/django_site.sh %D%/next_release.sh %D%/root.sh %D%/router.sh
EXTRA_DIST += %D%/packages.sh
EXTRA_DIST += %D%/other_release.sh %D%/team_walk.py
EXTRA_DIST += %D%/redis.sh
EXTRA_DIST += %D%/growing_shop.py %D%/growing_shop.sh
EXTRA_DIST += %D%/cloud_cases.py %D%/cloud_cases.sh %D%/cloud_console.py %D%/cloud_drift.py %D%/cloud_replacements.py
