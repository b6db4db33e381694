# Built by the benchmarks that need it.
EXTRA_PROGRAMS += bench/measure
CLEANFILES += bench/measure$(EXEEXT)
bench_measure_SOURCES = bench/measure.c

EXTRA_PROGRAMS += bench/plan
CLEANFILES += bench/plan$(EXEEXT)
bench_plan_SOURCES = bench/plan.c
bench_plan_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
bench_plan_LDADD = $(library_libs)

EXTRA_PROGRAMS += bench/server/rank
CLEANFILES += bench/server/rank$(EXEEXT)
bench_server_rank_SOURCES = bench/server/rank.c
bench_server_rank_CFLAGS = $(server_cflags)
bench_server_rank_LDADD = $(server_libs)

bench_scripts += bench/clouds.sh bench/formation.sh bench/images.sh bench/nodes.sh bench/plan.sh bench/shipping.sh bench/startup.sh
bench_scripts += bench/agent.sh bench/gateway.sh bench/maps.sh bench/memory.sh bench/server.sh bench/window.sh
bench_scripts += bench/overlap.sh bench/postgres.sh bench/search.sh bench/ssh.sh bench/team.sh
bench_scripts += bench/archive.sh bench/archive_aged.sh bench/archive_large.sh bench/build.sh bench/first_site.sh bench/idle.sh bench/postgres_speed.sh
bench_scripts += bench/spaces.sh
EXTRA_DIST += bench/init.sh bench/questions.sh bench/server/questions.py bench/server/spaces.py
EXTRA_DIST += bench/bare_debian.sh bench/wheels.py
EXTRA_DIST += bench/delay.py bench/gateway.py bench/maps.py bench/memory.py bench/window.py
EXTRA_DIST += $(bench_scripts) bench/server/compare.py bench/server/contender.py bench/server/memories_server.py \
	bench/server/ranker.py bench/server/text_peers.py \
	bench/server/libraries.py bench/server/postgres.py bench/server/search.py bench/server/trials.py \
	bench/server/workload.py bench/server/copies.py bench/server/hnsw.cpp bench/server/vector_peers.py
# Of the tests: the program without processes in the background, and the plugins that answer at once.
bench_needs = tests/end_to_end/memories-crash$(EXEEXT) tests/plugins/provider-fake.la tests/plugins/topology-fake.la
EXTRA_DIST += bench/archive_aging.py
