# Tests of the operations, in the folders that they have.

check_PROGRAMS += %D%/api/test_api %D%/api/test_arguments %D%/api/test_autoscale %D%/api/test_care %D%/api/test_heal \
	%D%/api/test_optional_members %D%/api/test_recover %D%/api/test_replacement %D%/api/test_restart \
	%D%/api/test_rollback %D%/api/test_rotate %D%/api/test_scale %D%/api/test_secrets %D%/api/test_bundles \
	%D%/api/test_forget %D%/api/test_data_disks
%C%_api_test_api_LDADD = $(unit_libs)
%C%_api_test_arguments_LDADD = $(api_test_libs)
%C%_api_test_autoscale_LDADD = $(api_test_libs)
%C%_api_test_bundles_LDADD = $(api_test_libs)
%C%_api_test_care_LDADD = $(api_test_libs)
%C%_api_test_forget_LDADD = $(api_test_libs)
%C%_api_test_heal_LDADD = $(api_test_libs)
%C%_api_test_optional_members_LDADD = $(api_test_libs)
%C%_api_test_recover_LDADD = $(api_test_libs)
%C%_api_test_data_disks_LDADD = $(api_test_libs)
%C%_api_test_replacement_LDADD = $(api_test_libs)
%C%_api_test_restart_LDADD = $(api_test_libs)
%C%_api_test_rollback_LDADD = $(api_test_libs)
%C%_api_test_rotate_LDADD = $(api_test_libs)
%C%_api_test_scale_LDADD = $(api_test_libs)
%C%_api_test_secrets_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/backup/test_backup
%C%_backup_test_backup_LDADD = $(unit_libs)

check_PROGRAMS += %D%/bootstrap/test_bootstrap
%C%_bootstrap_test_bootstrap_LDADD = $(unit_libs)

check_PROGRAMS += %D%/bundle/test_bundle
%C%_bundle_test_bundle_LDADD = $(unit_libs)

check_PROGRAMS += %D%/change/test_care_change
%C%_change_test_care_change_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/config/test_assignment %D%/config/test_parse \
	%D%/config/test_care_keys %D%/config/test_write
if !PARTIAL_BUILD
check_PROGRAMS += %D%/config/test_check
endif
check_PROGRAMS += %D%/config/test_secrets_file
%C%_config_test_secrets_file_LDADD = $(unit_libs)
%C%_config_test_assignment_LDADD = $(unit_libs)
%C%_config_test_care_keys_LDADD = $(unit_libs)
%C%_config_test_check_LDADD = $(unit_libs)
%C%_config_test_memory_LDADD = $(unit_libs)
%C%_config_test_parse_LDADD = $(unit_libs)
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

check_PROGRAMS += %D%/logs/test_log_lines
%C%_logs_test_log_lines_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/converge/test_port_watch
%C%_converge_test_port_watch_LDADD = $(unit_libs)

check_PROGRAMS += %D%/node/test_unit_logs %D%/node/test_units
%C%_node_test_unit_logs_LDADD = $(unit_libs)
%C%_node_test_units_LDADD = $(unit_libs)

check_PROGRAMS += %D%/pki/test_pki %D%/pki/test_revocation %D%/pki/test_sites
%C%_pki_test_sites_LDADD = $(unit_libs)
%C%_pki_test_pki_LDADD = $(unit_libs)
%C%_pki_test_revocation_LDADD = $(unit_libs)

check_PROGRAMS += %D%/preview/test_differences
%C%_preview_test_differences_LDADD = $(unit_libs)

check_PROGRAMS += %D%/realize/test_crash %D%/realize/test_static_ips %D%/realize/test_orphans %D%/realize/test_paths
check_PROGRAMS += %D%/node/test_own_programs
%C%_realize_test_crash_SOURCES = %D%/realize/test_crash.c $(crash_points)
%C%_realize_test_crash_CPPFLAGS = $(crash_cppflags)
%C%_realize_test_crash_CFLAGS = $(unit_cflags) $(SQLITE_CFLAGS)
%C%_realize_test_crash_LDADD = $(unit_libs)
%C%_realize_test_static_ips_LDADD = $(api_test_libs)
%C%_realize_test_paths_LDADD = $(unit_libs)
%C%_node_test_own_programs_LDADD = $(api_test_libs)
%C%_realize_test_orphans_LDADD = $(api_test_libs)

check_PROGRAMS += %D%/status/test_addresses %D%/status/test_site_status
%C%_status_test_site_status_LDADD = $(unit_libs)
%C%_status_test_addresses_LDADD = $(unit_libs)

check_PROGRAMS += %D%/converge/test_gate
%C%_converge_test_gate_LDADD = $(unit_libs)

check_PROGRAMS += %D%/blueprint/test_merge
%C%_blueprint_test_merge_LDADD = $(unit_libs)
check_PROGRAMS += %D%/config/test_rules
%C%_config_test_rules_LDADD = $(unit_libs)
check_PROGRAMS += %D%/record/test_versions
%C%_record_test_versions_LDADD = $(unit_libs)
check_PROGRAMS += %D%/record/test_lineage
%C%_record_test_lineage_LDADD = $(unit_libs)
check_PROGRAMS += %D%/record/test_names
%C%_record_test_names_LDADD = $(unit_libs)

# In front of liboperations.la, fake_place.c takes the place of operations/place.
check_PROGRAMS += %D%/log/test_log %D%/log/test_model
%C%_log_test_log_SOURCES = %D%/log/test_log.c %D%/log/fake_place.c %D%/log/fake_place.h
%C%_log_test_log_LDADD = $(unit_libs)
%C%_log_test_model_SOURCES = %D%/log/test_model.c %D%/log/fake_place.c %D%/log/fake_place.h
%C%_log_test_model_LDADD = $(unit_libs)

if WITH_SSH
check_PROGRAMS += %D%/place/test_place
endif
%C%_place_test_place_LDADD = $(unit_libs)
dist_noinst_DATA += %D%/place/ssh

check_PROGRAMS += %D%/shared/test_replica
%C%_shared_test_replica_LDADD = $(api_test_libs)
%C%_shared_test_replica_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=clock_now_ms,--wrap=clock_boot_ms,--wrap=place_send

if WITH_LOCAL
if WITH_SWARMED
if WITH_STANDALONE
check_PROGRAMS += %D%/tools/compose/test_import
endif
endif
endif
%C%_tools_compose_test_import_LDADD = $(unit_libs)

check_PROGRAMS += %D%/tools/decorators/test_trace
%C%_tools_decorators_test_trace_LDADD = $(unit_libs)

check_PROGRAMS += %D%/api/test_log_merge
%C%_api_test_log_merge_LDADD = $(unit_libs)

check_PROGRAMS += %D%/tools/trial/test_recorder
%C%_tools_trial_test_recorder_LDADD = $(unit_libs)

check_PROGRAMS += %D%/tunnel/test_tunnels
%C%_tunnel_test_tunnels_SOURCES = %D%/tunnel/test_tunnels.c tests/unit/core/http/http_server.c tests/unit/core/http/http_server.h
%C%_tunnel_test_tunnels_LDADD = $(unit_libs) -lssl
