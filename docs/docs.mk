EXTRA_DIST += CHANGELOG.md CONTRIBUTING.md HACKING.md SECURITY.md quickstart.sh run-tests.sh scripts/common.sh scripts/lint_copies.py scripts/lint_tests.py scripts/tiers.py scripts/failed_tests.sh \
	scripts/apt.sh scripts/cross-root.sh scripts/cross-setup.sh scripts/debian13-json-c.sh scripts/fresh.sh scripts/install-clients.sh scripts/fetch-story.sh scripts/lint.sh scripts/lint-later.list scripts/pool.py scripts/durations.py \
	docs/architecture.md docs/picture.svg docs/Doxyfile docs/doxygen.awk
EXTRA_DIST += docs/first-deployment.svg scripts/picture/draw.py scripts/picture/record.sh
dist_man_MANS += docs/man/memories-kit-driver.3 docs/man/memories-kit-machine.3
dist_man_MANS += docs/man/memories-backups.1
dist_man_MANS += docs/man/memories.1 docs/man/memories.3 docs/man/memories.yaml.5 docs/man/memories-autoscale.1 docs/man/memories-backup.1 docs/man/memories-restore.1 docs/man/memories-delete.1 \
	docs/man/memories-action.1 docs/man/memories-agent.1 docs/man/memories-defragment.1 docs/man/memories-migrate.1 docs/man/memories-deploy.1 docs/man/memories-doctor.1 docs/man/memories-events.1 docs/man/memories-export.1 docs/man/memories-heal.1 docs/man/memories-help.1 docs/man/memories-import.1 docs/man/memories-list.1 \
	docs/man/memories-logs.1 docs/man/memories-metrics.1 docs/man/memories-plan.1 docs/man/memories-plugins.1 docs/man/memories-recover.1 \
	docs/man/memories-env.1 docs/man/memories-exec.1 docs/man/memories-run.1 docs/man/memories-resume.1 docs/man/memories-rotate.1 \
	docs/man/memories-init.1 docs/man/memories-releases.1 docs/man/memories-rollback.1 \
	docs/man/memories-scale.1 docs/man/memories-schema.1 docs/man/memories-services.1 \
	docs/man/memories-show.1 docs/man/memories-restart.1 docs/man/memories-wait.1 docs/man/memories-start.1 docs/man/memories-state.1 docs/man/memories-status.1 docs/man/memories-stop.1 \
	docs/man/memories-update.1 docs/man/memories-validate.1 docs/man/memories-version.1

# The pages for users, in the same folders as here, so that their links hold. tests/installed.sh follows them.
dist_doc_DATA += docs/concepts.md docs/glossary.md docs/install.md docs/troubleshooting.md
dist_doc_DATA += docs/building.md docs/cmake-meson.md docs/domains.md docs/network.md docs/plugin-tarballs.md
dist_doc_DATA += docs/agent.md docs/archive.md docs/archive-by-hand.md docs/outside-interfaces.md docs/backup.md docs/compose.md docs/defaults.md docs/known-problems.md docs/disk-space.md docs/memory.md docs/gateway.md docs/gateway-certificates.md docs/load-balancer.md docs/performance.md docs/server.md docs/shipping.md docs/status.md docs/store.md docs/transfer.md docs/upgrading.md
dist_doc_DATA += docs/agent-page.md docs/cloud.md docs/data-loss.md docs/formats.md docs/inventory.md docs/team.md docs/trial-report.md
guide_docdir = $(docdir)/guide
dist_guide_doc_DATA = docs/guide/README.md docs/guide/install.md docs/guide/first-site.md docs/guide/new-versions.md \
	docs/guide/database.md docs/guide/backups.md docs/guide/team.md docs/guide/cloud.md docs/guide/growing.md docs/guide/server.md docs/guide/trouble.md
server_docdir = $(docdir)/server
dist_server_doc_DATA = docs/server/api.md docs/server/deploying.md docs/server/gateway.md docs/server/maps.md docs/server/mcp.md docs/server/page.md \
	docs/server/forgetting.md docs/server/search.md docs/server/storage.md
dist_server_doc_DATA += docs/server/models.md
dist_server_doc_DATA += docs/server/satellites.md
dist_server_doc_DATA += docs/server/worker.md
dist_server_doc_DATA += docs/server/import.md
dist_server_doc_DATA += docs/server/use-case.md
application_docdir = $(docdir)/application
dist_application_doc_DATA = docs/application/build.md docs/application/migrations.md docs/application/database.md
dist_application_doc_DATA += docs/application/environments.md docs/application/jobs.md
dist_application_doc_DATA += docs/application/cache.md docs/application/dockerfile.md docs/application/images.md docs/application/kept-files.md
dist_application_doc_DATA += docs/application/runtimes.md docs/application/static-sites.md docs/application/swarm.md
dist_application_doc_DATA += docs/application/updates.md docs/application/uses.md
postgres_docdir = $(docdir)/postgres
dist_postgres_doc_DATA = docs/postgres/backup.md
dist_postgres_doc_DATA += docs/postgres/balancer.md docs/postgres/moving.md
dist_postgres_doc_DATA += docs/postgres/applications.md docs/postgres/import.md docs/postgres/settings.md docs/postgres/upgrade.md
team_docdir = $(docdir)/team
dist_team_doc_DATA = docs/team/places.md
dist_team_doc_DATA += docs/team/cache.md docs/team/locking.md docs/team/machines.md
topologies_docdir = $(docdir)/topologies
dist_topologies_doc_DATA = docs/topologies/standalone.md docs/topologies/consensus.md docs/topologies/swarmed.md docs/topologies/postgres.md
providers_docdir = $(docdir)/providers
dist_providers_doc_DATA = docs/providers/drift.md docs/providers/replacements.md \
	docs/providers/clouds.md docs/providers/local.md docs/providers/local-node.md \
	docs/providers/aws.md docs/providers/aws-policy.json docs/providers/aws-bucket-policy.json \
	docs/providers/gcp.md docs/providers/gcp-role.json docs/providers/gpus.md \
	docs/providers/azure.md docs/providers/azure-role.json docs/providers/ssh.md docs/providers/ssh-upgrade.md

# The index is installed without its last section, whose pages are not.
EXTRA_DIST += docs/README.md
nodist_doc_DATA = docs/installed/README.md
CLEANFILES += docs/installed/README.md
docs/installed/README.md: docs/README.md
	$(AM_V_GEN)$(MKDIR_P) docs/installed && sed '/^## In the source tree/,$$d' '$(srcdir)/docs/README.md' >$@

# The reference of the installed headers, in reference/html.
reference:
	mkdir -p reference
	srcdir='$(abs_srcdir)' builddir='$(abs_builddir)' output='$(abs_builddir)/reference' doxygen '$(srcdir)/docs/Doxyfile'
.PHONY: reference
