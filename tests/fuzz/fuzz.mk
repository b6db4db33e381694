# Fuzz targets. `make check` replays their corpora; configured with --enable-fuzzing CC=clang-22, `make fuzz` builds them with
# libFuzzer (and nothing else: plugins can't be linked with clang's sanitizers and -z defs):
#   tests/fuzz/fuzz_config -max_total_time=300 NEW_INPUTS ../tests/fuzz/corpus-config
# A new target NAME: fuzz_NAME.c, corpus-NAME/ and the lines below with its name.
fuzz_cflags = $(AM_CFLAGS) $(JSON_C_CFLAGS)
fuzz_libs = $(library_libs)
fuzz_flags = -fsanitize=fuzzer
EXTRA_DIST += tests/fuzz/corpus-config tests/fuzz/corpus-metadata tests/fuzz/corpus-schema

check_PROGRAMS += tests/fuzz/replay_config tests/fuzz/replay_metadata tests/fuzz/replay_schema
tests_fuzz_replay_config_SOURCES = tests/fuzz/fuzz_config.c tests/fuzz/replay.c
tests_fuzz_replay_config_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-config"'
tests_fuzz_replay_config_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_config_LDADD = $(fuzz_libs)
tests_fuzz_replay_metadata_SOURCES = tests/fuzz/fuzz_metadata.c tests/fuzz/replay.c
tests_fuzz_replay_metadata_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-metadata"'
tests_fuzz_replay_metadata_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_metadata_LDADD = $(fuzz_libs)
tests_fuzz_replay_schema_SOURCES = tests/fuzz/fuzz_schema.c tests/fuzz/replay.c
tests_fuzz_replay_schema_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-schema"'
tests_fuzz_replay_schema_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_schema_LDADD = $(fuzz_libs)

# Parsers of plugins, without the core: both have a file_read.
EXTRA_DIST += tests/fuzz/corpus-ini tests/fuzz/corpus-gcp_url tests/fuzz/corpus-gcp_credentials \
	tests/fuzz/corpus-gcp_failure tests/fuzz/corpus-tar
fuzz_gcp_sources = tests/fuzz/fuzz_host.c tests/fuzz/fuzz_host.h \
	tests/unit/plugins/providers/gcp/curl_url.c tests/unit/plugins/providers/gcp/curl_url.h
fuzz_gcp_libs = plugins/providers/gcp/libgcp.la $(gcp_libs) $(CURL_LIBS)
check_PROGRAMS += tests/fuzz/replay_tar
if WITH_CLOUD
check_PROGRAMS += tests/fuzz/replay_ini
endif
if WITH_GCP
check_PROGRAMS += tests/fuzz/replay_gcp_url tests/fuzz/replay_gcp_credentials tests/fuzz/replay_gcp_failure
endif
tests_fuzz_replay_tar_SOURCES = tests/fuzz/fuzz_tar.c tests/fuzz/replay.c
tests_fuzz_replay_tar_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-tar"'
tests_fuzz_replay_tar_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_tar_LDADD = plugins/common/libcommon.la $(JSON_C_LIBS)
tests_fuzz_replay_ini_SOURCES = tests/fuzz/fuzz_ini.c tests/fuzz/replay.c
tests_fuzz_replay_ini_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-ini"'
tests_fuzz_replay_ini_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_ini_LDADD = $(cloud_libs)
tests_fuzz_replay_gcp_url_SOURCES = tests/fuzz/fuzz_gcp_url.c tests/fuzz/replay.c $(fuzz_gcp_sources)
tests_fuzz_replay_gcp_url_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-gcp_url"'
tests_fuzz_replay_gcp_url_CFLAGS = $(fuzz_cflags) $(CURL_CFLAGS)
tests_fuzz_replay_gcp_url_LDADD = $(fuzz_gcp_libs)
tests_fuzz_replay_gcp_credentials_SOURCES = tests/fuzz/fuzz_gcp_credentials.c tests/fuzz/replay.c $(fuzz_gcp_sources)
tests_fuzz_replay_gcp_credentials_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-gcp_credentials"'
tests_fuzz_replay_gcp_credentials_CFLAGS = $(fuzz_cflags) $(CURL_CFLAGS)
tests_fuzz_replay_gcp_credentials_LDADD = $(fuzz_gcp_libs)
tests_fuzz_replay_gcp_failure_SOURCES = tests/fuzz/fuzz_gcp_failure.c tests/fuzz/replay.c $(fuzz_gcp_sources)
tests_fuzz_replay_gcp_failure_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-gcp_failure"'
tests_fuzz_replay_gcp_failure_CFLAGS = $(fuzz_cflags) $(CURL_CFLAGS)
tests_fuzz_replay_gcp_failure_LDADD = $(fuzz_gcp_libs)

# What a server reads from its primary or from etcd
EXTRA_DIST += tests/fuzz/corpus-server_log
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_server_log
endif
tests_fuzz_replay_server_log_SOURCES = tests/fuzz/fuzz_server_log.c tests/fuzz/replay.c
tests_fuzz_replay_server_log_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-server_log"'
tests_fuzz_replay_server_log_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_server_log_LDADD = $(server_libs)

# What the server reads of its clients.
EXTRA_DIST += tests/fuzz/corpus-notes
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_notes
endif
tests_fuzz_replay_notes_SOURCES = tests/fuzz/fuzz_notes.c tests/fuzz/replay.c
tests_fuzz_replay_notes_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-notes"'
tests_fuzz_replay_notes_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_notes_LDADD = $(server_libs)

if FUZZING
fuzz_programs = tests/fuzz/fuzz_config tests/fuzz/fuzz_metadata tests/fuzz/fuzz_schema tests/fuzz/fuzz_ini \
	tests/fuzz/fuzz_gcp_url tests/fuzz/fuzz_gcp_credentials tests/fuzz/fuzz_gcp_failure tests/fuzz/fuzz_tar
EXTRA_PROGRAMS += $(fuzz_programs)
fuzz: $(fuzz_programs)
fuzz_programs += tests/fuzz/fuzz_notes
tests_fuzz_fuzz_notes_SOURCES = tests/fuzz/fuzz_notes.c
tests_fuzz_fuzz_notes_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_notes_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_notes_LDADD = $(server_libs)
tests_fuzz_fuzz_config_SOURCES = tests/fuzz/fuzz_config.c
tests_fuzz_fuzz_config_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_config_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_config_LDADD = $(fuzz_libs)
tests_fuzz_fuzz_metadata_SOURCES = tests/fuzz/fuzz_metadata.c
tests_fuzz_fuzz_metadata_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_metadata_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_metadata_LDADD = $(fuzz_libs)
tests_fuzz_fuzz_schema_SOURCES = tests/fuzz/fuzz_schema.c
tests_fuzz_fuzz_schema_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_schema_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_schema_LDADD = $(fuzz_libs)
fuzz_programs += tests/fuzz/fuzz_server_log
tests_fuzz_fuzz_server_log_SOURCES = tests/fuzz/fuzz_server_log.c
tests_fuzz_fuzz_server_log_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_server_log_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_server_log_LDADD = $(server_libs)
tests_fuzz_fuzz_ini_SOURCES = tests/fuzz/fuzz_ini.c
tests_fuzz_fuzz_ini_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_ini_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_ini_LDADD = $(cloud_libs)
tests_fuzz_fuzz_tar_SOURCES = tests/fuzz/fuzz_tar.c
tests_fuzz_fuzz_tar_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_tar_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_tar_LDADD = plugins/common/libcommon.la $(JSON_C_LIBS)
tests_fuzz_fuzz_gcp_url_SOURCES = tests/fuzz/fuzz_gcp_url.c $(fuzz_gcp_sources)
tests_fuzz_fuzz_gcp_url_CFLAGS = $(fuzz_cflags) $(CURL_CFLAGS)
tests_fuzz_fuzz_gcp_url_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_gcp_url_LDADD = $(fuzz_gcp_libs)
tests_fuzz_fuzz_gcp_credentials_SOURCES = tests/fuzz/fuzz_gcp_credentials.c $(fuzz_gcp_sources)
tests_fuzz_fuzz_gcp_credentials_CFLAGS = $(fuzz_cflags) $(CURL_CFLAGS)
tests_fuzz_fuzz_gcp_credentials_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_gcp_credentials_LDADD = $(fuzz_gcp_libs)
tests_fuzz_fuzz_gcp_failure_SOURCES = tests/fuzz/fuzz_gcp_failure.c $(fuzz_gcp_sources)
tests_fuzz_fuzz_gcp_failure_CFLAGS = $(fuzz_cflags) $(CURL_CFLAGS)
tests_fuzz_fuzz_gcp_failure_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_gcp_failure_LDADD = $(fuzz_gcp_libs)
endif

# The terms of the server's search
EXTRA_DIST += tests/fuzz/corpus-words
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_words
endif
tests_fuzz_replay_words_SOURCES = tests/fuzz/fuzz_words.c tests/fuzz/replay.c
tests_fuzz_replay_words_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-words"'
tests_fuzz_replay_words_CFLAGS = $(server_cflags)
tests_fuzz_replay_words_LDADD = $(server_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_words
tests_fuzz_fuzz_words_SOURCES = tests/fuzz/fuzz_words.c
tests_fuzz_fuzz_words_CFLAGS = $(server_cflags)
tests_fuzz_fuzz_words_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_words_LDADD = $(server_libs)
endif

# The files and manifests of the server's index
EXTRA_DIST += tests/fuzz/corpus-segment
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_segment
endif
tests_fuzz_replay_segment_SOURCES = tests/fuzz/fuzz_segment.c tests/fuzz/replay.c
tests_fuzz_replay_segment_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-segment"'
tests_fuzz_replay_segment_CFLAGS = $(server_cflags)
tests_fuzz_replay_segment_LDADD = $(server_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_segment
tests_fuzz_fuzz_segment_SOURCES = tests/fuzz/fuzz_segment.c
tests_fuzz_fuzz_segment_CFLAGS = $(server_cflags)
tests_fuzz_fuzz_segment_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_segment_LDADD = $(server_libs)
endif

# The arguments of the tool look
EXTRA_DIST += tests/fuzz/corpus-look
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_look
endif
tests_fuzz_replay_look_SOURCES = tests/fuzz/fuzz_look.c tests/fuzz/replay.c
tests_fuzz_replay_look_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-look"'
tests_fuzz_replay_look_CFLAGS = $(server_cflags)
tests_fuzz_replay_look_LDADD = $(server_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_look
tests_fuzz_fuzz_look_SOURCES = tests/fuzz/fuzz_look.c
tests_fuzz_fuzz_look_CFLAGS = $(server_cflags)
tests_fuzz_fuzz_look_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_look_LDADD = $(server_libs)
endif

# The server's tokens and addresses
EXTRA_DIST += tests/fuzz/corpus-server_tokens
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_server_tokens
endif
tests_fuzz_replay_server_tokens_SOURCES = tests/fuzz/fuzz_server_tokens.c tests/fuzz/replay.c
tests_fuzz_replay_server_tokens_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-server_tokens"'
tests_fuzz_replay_server_tokens_CFLAGS = $(server_cflags)
tests_fuzz_replay_server_tokens_LDADD = $(server_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_server_tokens
tests_fuzz_fuzz_server_tokens_SOURCES = tests/fuzz/fuzz_server_tokens.c
tests_fuzz_fuzz_server_tokens_CFLAGS = $(server_cflags)
tests_fuzz_fuzz_server_tokens_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_server_tokens_LDADD = $(server_libs)
endif

# The settings of a node's gateway
EXTRA_DIST += tests/fuzz/corpus-routes
if WITH_INGRESS
check_PROGRAMS += tests/fuzz/replay_routes
endif
tests_fuzz_replay_routes_SOURCES = tests/fuzz/fuzz_routes.c tests/fuzz/replay.c
tests_fuzz_replay_routes_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-routes"'
tests_fuzz_replay_routes_CFLAGS = $(service_cflags)
tests_fuzz_replay_routes_LDADD = $(ingress_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_routes
tests_fuzz_fuzz_routes_SOURCES = tests/fuzz/fuzz_routes.c
tests_fuzz_fuzz_routes_CFLAGS = $(service_cflags)
tests_fuzz_fuzz_routes_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_routes_LDADD = $(ingress_libs)
endif

# What a node's gateway reads from DNS
EXTRA_DIST += tests/fuzz/corpus-dns
if WITH_INGRESS
check_PROGRAMS += tests/fuzz/replay_dns
endif
tests_fuzz_replay_dns_SOURCES = tests/fuzz/fuzz_dns.c tests/fuzz/replay.c
tests_fuzz_replay_dns_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-dns"'
tests_fuzz_replay_dns_CFLAGS = $(service_cflags)
tests_fuzz_replay_dns_LDADD = $(ingress_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_dns
tests_fuzz_fuzz_dns_SOURCES = tests/fuzz/fuzz_dns.c
tests_fuzz_fuzz_dns_CFLAGS = $(service_cflags)
tests_fuzz_fuzz_dns_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_dns_LDADD = $(ingress_libs)
endif

# What a node's gateway reads of certificates: from its disk, its peers and lego
EXTRA_DIST += tests/fuzz/corpus-acme
if WITH_INGRESS
check_PROGRAMS += tests/fuzz/replay_acme
endif
tests_fuzz_replay_acme_SOURCES = tests/fuzz/fuzz_acme.c tests/fuzz/replay.c
tests_fuzz_replay_acme_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-acme"'
tests_fuzz_replay_acme_CFLAGS = $(service_cflags)
tests_fuzz_replay_acme_LDADD = $(ingress_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_acme
tests_fuzz_fuzz_acme_SOURCES = tests/fuzz/fuzz_acme.c
tests_fuzz_fuzz_acme_CFLAGS = $(service_cflags)
tests_fuzz_fuzz_acme_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_acme_LDADD = $(ingress_libs)
endif

# What the worker reads from a STAC API
EXTRA_DIST += tests/fuzz/corpus-stac
if HAVE_GDAL
check_PROGRAMS += tests/fuzz/replay_stac
tests_fuzz_replay_stac_SOURCES = tests/fuzz/fuzz_stac.c tests/fuzz/replay.c
tests_fuzz_replay_stac_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-stac"'
tests_fuzz_replay_stac_CFLAGS = $(worker_cflags)
tests_fuzz_replay_stac_LDADD = $(worker_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_stac
tests_fuzz_fuzz_stac_SOURCES = tests/fuzz/fuzz_stac.c
tests_fuzz_fuzz_stac_CFLAGS = $(worker_cflags)
tests_fuzz_fuzz_stac_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_stac_LDADD = $(worker_libs)
endif
endif

# The URLs and addresses that the worker may fetch from
EXTRA_DIST += tests/fuzz/corpus-reach
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_reach
endif
tests_fuzz_replay_reach_SOURCES = tests/fuzz/fuzz_reach.c tests/fuzz/replay.c
tests_fuzz_replay_reach_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-reach"'
tests_fuzz_replay_reach_CFLAGS = $(worker_cflags)
tests_fuzz_replay_reach_LDADD = $(worker_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_reach
tests_fuzz_fuzz_reach_SOURCES = tests/fuzz/fuzz_reach.c
tests_fuzz_fuzz_reach_CFLAGS = $(worker_cflags)
tests_fuzz_fuzz_reach_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_reach_LDADD = $(worker_libs)
endif

# What the endpoints of models reply, and the messages of a chat
EXTRA_DIST += tests/fuzz/corpus-models
if WITH_SERVER
check_PROGRAMS += tests/fuzz/replay_models
endif
tests_fuzz_replay_models_SOURCES = tests/fuzz/fuzz_models.c tests/fuzz/replay.c
tests_fuzz_replay_models_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-models"'
tests_fuzz_replay_models_CFLAGS = $(worker_cflags)
tests_fuzz_replay_models_LDADD = $(worker_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_models
tests_fuzz_fuzz_models_SOURCES = tests/fuzz/fuzz_models.c
tests_fuzz_fuzz_models_CFLAGS = $(worker_cflags)
tests_fuzz_fuzz_models_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_models_LDADD = $(worker_libs)
endif

# etcd's database, as a backup compacts it
EXTRA_DIST += tests/fuzz/corpus-bolt
fuzz_bolt_libs = plugins/topologies/consensus/libconsensus.la $(plugin_libs) $(OPENSSL_LIBS)
if WITH_CONSENSUS
check_PROGRAMS += tests/fuzz/replay_bolt
endif
tests_fuzz_replay_bolt_SOURCES = tests/fuzz/fuzz_bolt.c tests/fuzz/replay.c
tests_fuzz_replay_bolt_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-bolt"'
tests_fuzz_replay_bolt_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_bolt_LDADD = $(fuzz_bolt_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_bolt
tests_fuzz_fuzz_bolt_SOURCES = tests/fuzz/fuzz_bolt.c
tests_fuzz_fuzz_bolt_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_bolt_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_bolt_LDADD = $(fuzz_bolt_libs)
endif

# The objects of a shared state
EXTRA_DIST += tests/fuzz/corpus-state
fuzz_state_sources = tests/fuzz/fuzz_state.c tests/unit/operations/log/fake_place.c tests/unit/operations/log/fake_place.h
check_PROGRAMS += tests/fuzz/replay_state
tests_fuzz_replay_state_SOURCES = $(fuzz_state_sources) tests/fuzz/replay.c
tests_fuzz_replay_state_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-state"'
tests_fuzz_replay_state_CFLAGS = $(fuzz_cflags) $(OPENSSL_CFLAGS)
tests_fuzz_replay_state_LDADD = $(fuzz_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_state
tests_fuzz_fuzz_state_SOURCES = $(fuzz_state_sources)
tests_fuzz_fuzz_state_CFLAGS = $(fuzz_cflags) $(OPENSSL_CFLAGS)
tests_fuzz_fuzz_state_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_state_LDADD = $(fuzz_libs)
endif

# A dotenv file
EXTRA_DIST += tests/fuzz/corpus-dotenv
check_PROGRAMS += tests/fuzz/replay_dotenv
tests_fuzz_replay_dotenv_SOURCES = tests/fuzz/fuzz_dotenv.c tests/fuzz/replay.c
tests_fuzz_replay_dotenv_CPPFLAGS = $(AM_CPPFLAGS) -DCORPUS='"corpus-dotenv"'
tests_fuzz_replay_dotenv_CFLAGS = $(fuzz_cflags)
tests_fuzz_replay_dotenv_LDADD = $(fuzz_libs)
if FUZZING
fuzz_programs += tests/fuzz/fuzz_dotenv
tests_fuzz_fuzz_dotenv_SOURCES = tests/fuzz/fuzz_dotenv.c
tests_fuzz_fuzz_dotenv_CFLAGS = $(fuzz_cflags)
tests_fuzz_fuzz_dotenv_LDFLAGS = $(AM_LDFLAGS) $(fuzz_flags)
tests_fuzz_fuzz_dotenv_LDADD = $(fuzz_libs)
endif
