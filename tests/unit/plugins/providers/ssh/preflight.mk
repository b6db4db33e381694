# Tests of how the provider ssh judges and reads hosts, and of its firewall's rules.

check_PROGRAMS += %D%/test_rules %D%/test_preflight %D%/test_nodes
%C%_test_rules_LDADD = plugins/providers/ssh/libssh.la $(common_test_libs)
%C%_test_preflight_LDADD = plugins/providers/ssh/libssh.la $(common_test_libs)
%C%_test_nodes_LDADD = plugins/providers/ssh/libssh.la $(common_test_libs)
