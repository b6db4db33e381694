# sdk/compose
check_PROGRAMS += %D%/compose/test_import
%C%_compose_test_import_LDADD = $(unit_libs)

# sdk/decorators
check_PROGRAMS += %D%/decorators/test_trace
%C%_decorators_test_trace_LDADD = $(unit_libs)

# sdk/kit/machine
check_PROGRAMS += %D%/kit/test_cloud_config %D%/kit/test_machine
%C%_kit_test_cloud_config_LDADD = sdk/kit/libkit.la $(fake_host_libs)
%C%_kit_test_machine_LDADD = sdk/kit/libkit.la $(fake_host_libs)

# sdk/logs
check_PROGRAMS += %D%/logs/test_log_merge
%C%_logs_test_log_merge_LDADD = $(unit_libs)

# sdk/trial
check_PROGRAMS += %D%/trial/test_recorder
%C%_trial_test_recorder_LDADD = $(unit_libs)
