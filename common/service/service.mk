# What the programs that serve HTTP share: the server, its worker, a node's gateway and the agent.
service_sources =
include common/service/gateway/gateway.mk
include common/service/http/http.mk
include common/service/json/json.mk
include common/service/program/program.mk
include common/service/support/support.mk
# A search has the same scores on any processor only if no multiplication is fused with an addition, as compilers do on arm64.
service_own_cflags = -ffp-contract=off
service_cflags = $(AM_CFLAGS) $(MICROHTTPD_CFLAGS) $(JSON_C_CFLAGS) $(NETTLE_CFLAGS) $(service_own_cflags)
service_libs = common/service/libservice.a common/base/libbase.la $(MICROHTTPD_LIBS) $(JSON_C_LIBS) $(NETTLE_LIBS) -lm -lpthread
if WITH_SERVICE
noinst_LIBRARIES += common/service/libservice.a
endif
common_service_libservice_a_AR = $(AR) cr
common_service_libservice_a_SOURCES = $(service_sources)
common_service_libservice_a_CFLAGS = $(service_cflags)
