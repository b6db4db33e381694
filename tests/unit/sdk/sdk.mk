# sdk/kit/machine
check_PROGRAMS += %D%/kit/test_cloud_config %D%/kit/test_machine
%C%_kit_test_cloud_config_LDADD = sdk/kit/libkit.la $(fake_host_libs)
%C%_kit_test_machine_LDADD = sdk/kit/libkit.la $(fake_host_libs)
