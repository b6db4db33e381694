# The provider aws against its simulator.
sanitized_tests += %D%/data_disk.sh %D%/disk_key.sh %D%/in_place.sh
sanitized_tests += %D%/addresses.sh %D%/calls.sh %D%/capacity.sh %D%/disturbed.sh %D%/doctor.sh %D%/fault.sh \
	%D%/killed.sh %D%/kit.sh %D%/life.sh %D%/plan.sh %D%/recover.sh
plain_tests += %D%/agent_signature.sh %D%/balancer.sh %D%/policy.sh %D%/refused.sh
system_tests += %D%/balancer_booted.sh %D%/booted.sh %D%/doubt.sh %D%/moto.sh %D%/recover_swarmed.sh %D%/refusals.sh \
	%D%/schema.sh %D%/simulator.sh %D%/static_ips.sh %D%/swarmed.sh %D%/walk.sh
system_tests += %D%/trial_booted.sh
system_tests += %D%/containers_booted.sh %D%/django_booted.sh %D%/full_disk_booted.sh %D%/migrate_booted.sh

plain_tests += %D%/user_data.sh
EXTRA_PROGRAMS += %D%/other-state
check_DATA += %D%/other-state$(EXEEXT)
CLEANFILES += %D%/other-state$(EXEEXT)
%C%_other_state_SOURCES = %D%/other_state.c
%C%_other_state_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
%C%_other_state_LDADD = $(library_libs)
plain_tests += %D%/nodes_rule.sh
plain_tests += %D%/drift.sh %D%/replacements.sh
