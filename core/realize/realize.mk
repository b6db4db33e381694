core_sources += \
	core/realize/action.c core/realize/action.h \
	core/realize/action_order.c core/realize/action_order.h \
	core/realize/create.c core/realize/create.h \
	core/realize/deletion.c core/realize/deletion.h \
	core/realize/forget_secrets.c core/realize/forget_secrets.h \
	core/realize/forget_resources.c core/realize/forget_resources.h \
	core/realize/old_keys.c core/realize/old_keys.h \
	core/realize/orphans.c core/realize/orphans.h \
	core/realize/own_programs.c core/realize/own_programs.h \
	core/realize/power.c core/realize/power.h \
	core/realize/realize.c core/realize/realize.h \
	core/realize/release.c core/realize/release.h \
	core/realize/remains.c core/realize/remains.h \
	core/realize/renew.c core/realize/renew.h \
	core/realize/reservation.c core/realize/reservation.h \
	core/realize/restarts.c core/realize/restarts.h \
	core/realize/revive.c core/realize/revive.h \
	core/realize/ship.c core/realize/ship.h \
	core/realize/switching.c core/realize/switching.h \
	core/realize/turns.c core/realize/turns.h \
	core/realize/unseen.c core/realize/unseen.h
core_sources += core/realize/ship_server.c core/realize/ship_server.h
