# The schedule

# Repairs

# Upkeep
check_PROGRAMS += %D%/duties/test_defragment
%C%_duties_test_defragment_LDADD = $(agent_libs) $(CHECK_LIBS)

# Backups

# Notices

# The page and metrics
