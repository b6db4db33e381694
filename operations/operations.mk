# What is done with the kernel. Tests and tools link library_libs in place of libmemories-core, and so reach inside.
library_libs = operations/liboperations.la $(core_libs) $(YAML_LIBS)

operations_sources =
operations_strings = $(operations_schemas:.json=.json.c) $(node_scripts:.sh=.sh.c) $(install_scripts:.sh=.sh.c)
operations_strings += node/units.sh.c
include operations/schemas/schemas.mk
include operations/api/api.mk
include operations/api/change/change.mk
include operations/api/inspect/inspect.mk
include operations/api/state/state.mk
include operations/archive/archive.mk
include operations/archiver/archiver.mk
include operations/backup/backup.mk
include operations/blueprint/blueprint.mk
include operations/bootstrap/bootstrap.mk
include operations/bundle/bundle.mk
include operations/change/change.mk
include operations/config/config.mk
include operations/context/context.mk
include operations/converge/converge.mk
include operations/data/data.mk
include operations/log/log.mk
include operations/logs/logs.mk
include operations/migration/migration.mk
include operations/node/node.mk
include operations/packing/packing.mk
include operations/pki/pki.mk
include operations/place/place.mk
include operations/preview/preview.mk
include operations/realize/realize.mk
include operations/record/record.mk
include operations/session/session.mk
include operations/shared/shared.mk
include operations/status/status.mk
include operations/team/team.mk
include operations/tools/compose/compose.mk
include operations/tools/decorators/decorators.mk
include operations/tools/init/init.mk
include operations/tools/trial/trial.mk
include operations/transfer/transfer.mk
include operations/tunnel/tunnel.mk
include operations/uses/uses.mk

noinst_LTLIBRARIES += operations/liboperations.la
operations_liboperations_la_SOURCES = $(operations_sources)
nodist_operations_liboperations_la_SOURCES = $(operations_strings)
operations_liboperations_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS) $(YAML_CFLAGS) $(OPENSSL_CFLAGS)
EXTRA_DIST += $(operations_schemas)
CLEANFILES += $(operations_schemas:.json=.json.c)
