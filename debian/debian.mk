# The Debian packages (docs/install.md). tests/packages.sh holds their lists against what is installed.
EXTRA_DIST += %D%/changelog
EXTRA_DIST += %D%/control
EXTRA_DIST += %D%/copyright
EXTRA_DIST += %D%/helpers/agents
EXTRA_DIST += %D%/helpers/assemble
EXTRA_DIST += %D%/helpers/memories-worker
EXTRA_DIST += %D%/libmemories-core-dev.install
EXTRA_DIST += %D%/libmemories-kit-dev.install
EXTRA_DIST += %D%/libmemories-core0.install
EXTRA_DIST += %D%/libmemories-core0.symbols
EXTRA_DIST += %D%/memories-gateway-cross.install
EXTRA_DIST += %D%/memories-gateway-cross.lintian-overrides
EXTRA_DIST += %D%/memories-gateway.dirs
EXTRA_DIST += %D%/memories-gateway.install
EXTRA_DIST += %D%/memories-gateway.links
EXTRA_DIST += %D%/memories-gateway.lintian-overrides
EXTRA_DIST += %D%/memories-gateway.postinst
EXTRA_DIST += %D%/memories-gateway.postrm
EXTRA_DIST += %D%/memories-gateway.triggers
EXTRA_DIST += %D%/memories-provider-aws.install
EXTRA_DIST += %D%/memories-provider-azure.install
EXTRA_DIST += %D%/memories-provider-gcp.install
EXTRA_DIST += %D%/memories-provider-local.install
EXTRA_DIST += %D%/memories-provider-ssh.install
EXTRA_DIST += %D%/memories-provider-local.lintian-overrides
EXTRA_DIST += %D%/memories-server-cross.install
EXTRA_DIST += %D%/memories-server-cross.lintian-overrides
EXTRA_DIST += %D%/memories-server.dirs
EXTRA_DIST += %D%/memories-server.install
EXTRA_DIST += %D%/memories-server.links
EXTRA_DIST += %D%/memories-server.lintian-overrides
EXTRA_DIST += %D%/memories-server.postinst
EXTRA_DIST += %D%/memories-server.postrm
EXTRA_DIST += %D%/memories-server.triggers
EXTRA_DIST += %D%/memories-topology-consensus.install
EXTRA_DIST += %D%/memories-topology-postgres.install
EXTRA_DIST += %D%/memories-topology-standalone.install
EXTRA_DIST += %D%/memories-topology-swarmed.install
EXTRA_DIST += %D%/memories-worker.dirs
EXTRA_DIST += %D%/memories-worker.install
EXTRA_DIST += %D%/memories-worker.links
EXTRA_DIST += %D%/memories-worker.postinst
EXTRA_DIST += %D%/memories-worker.postrm
EXTRA_DIST += %D%/memories-worker.triggers
EXTRA_DIST += %D%/memories.install
EXTRA_DIST += %D%/memories.postinst
EXTRA_DIST += %D%/memories.postrm
EXTRA_DIST += %D%/memories.prerm
EXTRA_DIST += %D%/not-installed
EXTRA_DIST += %D%/python3-memories.install
EXTRA_DIST += %D%/rules
EXTRA_DIST += %D%/source/format
EXTRA_DIST += %D%/source/lintian-overrides
EXTRA_DIST += %D%/source/options
EXTRA_DIST += %D%/tests/control
EXTRA_DIST += %D%/tests/library
EXTRA_DIST += %D%/tests/notes
EXTRA_DIST += scripts/packages/build.sh
EXTRA_DIST += scripts/packages/check.sh
EXTRA_DIST += scripts/packages/life.sh
EXTRA_DIST += scripts/packages/site/memories.yaml
EXTRA_DIST += scripts/packages/site/shop.py

# Builds them in Debian 12 and 13, and installs, upgrades and purges them there: before a release, as root.
check-packages:
	$(srcdir)/scripts/packages/check.sh
.PHONY: check-packages
