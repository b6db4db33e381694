core_sources += core/bootstrap/bootstrap.c core/bootstrap/bootstrap.h core/bootstrap/programs.c core/bootstrap/users.c
core_sources += core/bootstrap/architecture.c core/bootstrap/architecture.h core/bootstrap/notes.h
core_sources += core/bootstrap/shipment.c core/bootstrap/shipment.h
# programs.c includes it.
$(core_libcore_la_OBJECTS): | node/memories_server.py.c
nodist_core_libcore_la_SOURCES += node/receiver.py.c
core_sources += core/bootstrap/gateway.c core/bootstrap/gateway.h
core_sources += core/bootstrap/server.c core/bootstrap/server.h
