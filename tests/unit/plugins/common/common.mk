# Tests of what the in-tree plugins share.

common_test_libs = plugins/common/libcommon.la $(fake_host_libs)
check_PROGRAMS += %D%/test_block %D%/test_plugin %D%/test_quote %D%/test_tar %D%/test_team
%C%_test_block_LDADD = $(common_test_libs)
%C%_test_plugin_LDADD = $(common_test_libs)
%C%_test_quote_LDADD = $(common_test_libs)
%C%_test_team_LDADD = $(common_test_libs)
%C%_test_tar_LDADD = $(common_test_libs)

if WITH_CLOUD
check_PROGRAMS += %D%/cloud/test_aws_sign %D%/cloud/test_doubt %D%/cloud/test_follow %D%/cloud/test_input \
	%D%/cloud/test_objects %D%/cloud/test_parts %D%/cloud/test_places %D%/cloud/test_series %D%/cloud/test_token
endif
%C%_cloud_test_aws_sign_LDADD = $(cloud_test_libs)
%C%_cloud_test_doubt_LDADD = $(cloud_test_libs)
%C%_cloud_test_follow_LDADD = $(cloud_test_libs)
%C%_cloud_test_input_LDADD = $(cloud_test_libs)
%C%_cloud_test_objects_LDADD = $(cloud_test_libs)
%C%_cloud_test_parts_LDADD = $(cloud_test_libs)
%C%_cloud_test_places_LDADD = $(cloud_test_libs)
%C%_cloud_test_series_LDADD = $(cloud_test_libs)
%C%_cloud_test_token_LDADD = $(cloud_test_libs)
