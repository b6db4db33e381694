# Tests of the core, in the folders that it has.

check_PROGRAMS += %D%/api/test_api %D%/api/test_arguments %D%/api/test_autoscale %D%/api/test_care %D%/api/test_heal \
	%D%/api/test_optional_members %D%/api/test_recover %D%/api/test_replacement %D%/api/test_restart \
	%D%/api/test_rollback %D%/api/test_rotate %D%/api/test_scale %D%/api/test_secrets %D%/api/test_bundles \
	%D%/api/test_forget
%C%_api_test_api_LDADD = $(unit_libs)
%C%_api_test_arguments_LDADD = $(api_test_libs)
%C%_api_test_autoscale_LDADD = $(api_test_libs)
%C%_api_test_bundles_LDADD = $(api_test_libs)
%C%_api_test_care_LDADD = $(api_test_libs)
%C%_api_test_forget_LDADD = $(api_test_libs)
%C%_api_test_heal_LDADD = $(api_test_libs)
%C%_api_test_optional_members_LDADD = $(api_test_libs)
%C%_api_test_recover_LDADD = $(api_test_libs)
%C%_api_test_replacement_LDADD = $(api_test_libs)
%C%_api_test_restart_LDADD = $(api_test_libs)
%C%_api_test_rollback_LDADD = $(api_test_libs)
%C%_api_test_rotate_LDADD = $(api_test_libs)
%C%_api_test_scale_LDADD = $(api_test_libs)
%C%_api_test_secrets_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/backup/test_backup
%C%_backup_test_backup_LDADD = $(unit_libs)

check_PROGRAMS += %D%/base/test_file %D%/base/test_hint_parts
%C%_base_test_file_LDADD = $(unit_libs)
%C%_base_test_hint_parts_LDADD = $(unit_libs)

check_PROGRAMS += %D%/bootstrap/test_bootstrap
%C%_bootstrap_test_bootstrap_LDADD = $(unit_libs)

check_PROGRAMS += %D%/bundle/test_bundle
%C%_bundle_test_bundle_LDADD = $(unit_libs)

check_PROGRAMS += %D%/change/test_care_change
%C%_change_test_care_change_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/config/test_assignment %D%/config/test_check %D%/config/test_parse %D%/config/test_schema \
	%D%/config/test_care_keys %D%/config/test_write
%C%_config_test_assignment_LDADD = $(unit_libs)
%C%_config_test_care_keys_LDADD = $(unit_libs)
%C%_config_test_check_LDADD = $(unit_libs)
%C%_config_test_memory_LDADD = $(unit_libs)
%C%_config_test_parse_LDADD = $(unit_libs)
%C%_config_test_schema_LDADD = $(unit_libs)
%C%_config_test_write_LDADD = $(unit_libs)
dist_noinst_DATA += %D%/config/cases.h
# It replaces malloc, as AddressSanitizer does.
plain_tests += %D%/config/test_memory$(EXEEXT)
EXTRA_PROGRAMS += %D%/config/test_memory
CLEANFILES += %D%/config/test_memory$(EXEEXT)

check_PROGRAMS += %D%/context/test_contexts %D%/context/test_guest %D%/context/test_schemas %D%/context/test_threads
%C%_context_test_contexts_LDADD = $(api_test_libs)
%C%_context_test_guest_LDADD = $(api_test_libs)
%C%_context_test_schemas_LDADD = $(api_test_libs)
%C%_context_test_schemas_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=schema_compile
%C%_context_test_threads_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/engine/test_engine %D%/engine/test_plan
%C%_engine_test_engine_SOURCES = %D%/engine/test_engine.c %D%/engine/fake_cloud.c %D%/engine/fake_cloud.h \
	$(crash_points)
%C%_engine_test_engine_CPPFLAGS = $(crash_cppflags)
%C%_engine_test_engine_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_engine_test_engine_LDADD = $(unit_libs)
%C%_engine_test_plan_LDADD = $(unit_libs)

check_PROGRAMS += %D%/http/test_http
%C%_http_test_http_SOURCES = %D%/http/test_http.c %D%/http/http_server.c %D%/http/http_server.h
%C%_http_test_http_LDADD = $(unit_libs) -lssl

check_PROGRAMS += %D%/loader/test_admission %D%/loader/test_call %D%/loader/test_isolate %D%/loader/test_loader \
	%D%/loader/test_metadata %D%/loader/test_run
%C%_loader_test_admission_LDADD = $(unit_libs)
%C%_loader_test_call_LDADD = $(unit_libs)
%C%_loader_test_isolate_LDADD = $(unit_libs)
%C%_loader_test_loader_LDADD = $(unit_libs)
%C%_loader_test_metadata_LDADD = $(unit_libs)
%C%_loader_test_run_LDADD = $(unit_libs)

check_PROGRAMS += %D%/logs/test_log_lines
%C%_logs_test_log_lines_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/node/test_unit_logs %D%/node/test_units
%C%_node_test_unit_logs_LDADD = $(unit_libs)
%C%_node_test_units_LDADD = $(unit_libs)

check_PROGRAMS += %D%/pki/test_pki %D%/pki/test_revocation %D%/pki/test_sites
%C%_pki_test_sites_LDADD = $(unit_libs)
%C%_pki_test_pki_LDADD = $(unit_libs)
%C%_pki_test_revocation_LDADD = $(unit_libs)

check_PROGRAMS += %D%/preview/test_differences
%C%_preview_test_differences_LDADD = $(unit_libs)

check_PROGRAMS += %D%/realize/test_crash %D%/realize/test_static_ips %D%/realize/test_orphans %D%/realize/test_own_programs
%C%_realize_test_crash_SOURCES = %D%/realize/test_crash.c $(crash_points)
%C%_realize_test_crash_CPPFLAGS = $(crash_cppflags)
%C%_realize_test_crash_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_realize_test_crash_LDADD = $(unit_libs)
%C%_realize_test_static_ips_LDADD = $(api_test_libs)
%C%_realize_test_own_programs_LDADD = $(api_test_libs)
%C%_realize_test_orphans_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/status/test_addresses %D%/status/test_site_status
%C%_status_test_site_status_LDADD = $(unit_libs)
%C%_status_test_addresses_LDADD = $(unit_libs)

check_PROGRAMS += %D%/record/test_lineage
%C%_record_test_lineage_LDADD = $(unit_libs)

check_PROGRAMS += %D%/store/test_history %D%/store/test_seal %D%/store/test_store
%C%_store_test_history_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_store_test_history_LDADD = $(unit_libs)
%C%_store_test_seal_SOURCES = %D%/store/test_seal.c $(crash_points)
%C%_store_test_seal_CPPFLAGS = $(crash_cppflags)
%C%_store_test_seal_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_store_test_seal_LDADD = $(unit_libs)
%C%_store_test_store_SOURCES = %D%/store/test_store.c $(crash_points)
%C%_store_test_store_CPPFLAGS = $(crash_cppflags)
%C%_store_test_store_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_store_test_store_LDADD = $(unit_libs)
