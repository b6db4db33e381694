# The schedule
check_PROGRAMS += %D%/schedule/test_pool
%C%_schedule_test_pool_LDADD = $(agent_libs) $(CHECK_LIBS)

# Repairs
check_PROGRAMS += %D%/duties/test_resume_rules
%C%_duties_test_resume_rules_LDADD = $(agent_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/healing/test_rules
%C%_healing_test_rules_LDADD = $(agent_libs) $(CHECK_LIBS)

# Upkeep
check_PROGRAMS += %D%/duties/test_defragment
%C%_duties_test_defragment_LDADD = $(agent_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/visit/test_act
%C%_visit_test_act_LDADD = $(agent_libs) $(CHECK_LIBS)

# Backups
check_PROGRAMS += %D%/backups/test_backups
%C%_backups_test_backups_LDADD = $(agent_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/backups/test_overdue
%C%_backups_test_overdue_LDADD = $(agent_libs) $(CHECK_LIBS)

# Notices
check_PROGRAMS += %D%/duties/test_condition %D%/notices/test_incidents %D%/notices/test_notice
%C%_duties_test_condition_LDADD = $(agent_libs) $(CHECK_LIBS)
%C%_notices_test_incidents_LDADD = $(agent_libs) $(CHECK_LIBS)
%C%_notices_test_notice_LDADD = $(agent_libs) $(CHECK_LIBS)

# The page and metrics
check_PROGRAMS += %D%/web/test_answers
%C%_web_test_answers_LDADD = $(agent_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/web/test_log_lines
%C%_web_test_log_lines_LDADD = $(agent_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/web/test_metrics
%C%_web_test_metrics_LDADD = $(agent_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/web/test_web
%C%_web_test_web_LDADD = $(agent_libs) $(CHECK_LIBS)
