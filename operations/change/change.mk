operations_sources += \
	%D%/adoption.c %D%/adoption.h \
	%D%/care_change.c \
	%D%/change.c %D%/change.h \
	%D%/connection.c %D%/connection.h \
	%D%/last_good.c %D%/last_good.h \
	%D%/membership.c %D%/membership.h \
	%D%/named_addresses.c %D%/named_addresses.h \
	%D%/new_design.c %D%/new_design.h \
	%D%/passwords.c %D%/passwords.h \
	%D%/recovered_passwords.c %D%/recovered_passwords.h \
	%D%/redesign.c %D%/redesign.h \
	%D%/redesign_checks.c %D%/redesign_checks.h \
	%D%/releases.c %D%/releases.h \
	%D%/rollback.c %D%/rollback.h \
	%D%/service_restart.c %D%/service_restart.h \
	%D%/set_values.c %D%/set_values.h \
	%D%/successors.c %D%/successors.h \
	%D%/update.h \
	%D%/update_check.c \
	%D%/users.c %D%/users.h \
	%D%/way_back.c %D%/way_back.h
