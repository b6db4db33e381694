core_sources += \
	core/change/admit.c core/change/admit.h \
	core/change/care_change.c core/change/care_change.h \
	core/change/change.c core/change/change.h \
	core/change/last_good.c core/change/last_good.h \
	core/change/member_list.c core/change/member_list.h \
	core/change/membership.c core/change/membership.h \
	core/change/redesign.c core/change/redesign.h \
	core/change/releases.c core/change/releases.h \
	core/change/rollback.c core/change/rollback.h \
	core/change/service_restart.c core/change/service_restart.h \
	core/change/update.h \
	core/change/update_check.c core/change/update_check.h \
	core/change/way_back.c core/change/way_back.h
