archiver_places = %D%/place.py %D%/keys.py %D%/bucket.py %D%/tokens.py %D%/identity.py %D%/s3.py %D%/cloud_storage.py %D%/azure_blob.py %D%/places.py
archiver_access = %D%/programs.py %D%/objects.py %D%/repository.py %D%/catalog.py %D%/writers.py %D%/moments.py %D%/outcome.py %D%/periods.py
archiver_files = %D%/sqlite_copy.py %D%/scan.py %D%/changes.py %D%/hooks.py %D%/snapshots.py %D%/files.py %D%/salvage.py \
	%D%/restored_tree.py %D%/file_restore.py %D%/releases.py
archiver_database = %D%/wal.py %D%/primary.py %D%/shipper.py %D%/base_backups.py %D%/log_reader.py %D%/target.py %D%/replay.py \
	%D%/database_restore.py
archiver_upkeep = %D%/verify_objects.py %D%/verify_files.py %D%/info_files.py %D%/verify_database.py %D%/emptied.py \
	%D%/retention.py %D%/upkeep.py
archiver_modules = $(archiver_places) $(archiver_access) $(archiver_files) $(archiver_database) $(archiver_upkeep) \
	%D%/service.py %D%/steps.py
node/archiver_steps.py: $(postgresql_base) node/postgresql/durable.py $(archiver_modules)
	$(join_python)
CLEANFILES += node/archiver_steps.py node/archiver_steps.py.c
EXTRA_DIST += %D%/__init__.py $(archiver_modules)
