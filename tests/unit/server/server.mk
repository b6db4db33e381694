# The program as a whole
check_PROGRAMS += %D%/test_memories_server
%C%_test_memories_server_LDADD = $(CHECK_LIBS)

# server/notes
check_PROGRAMS += %D%/bulk/test_bulk
%C%_bulk_test_bulk_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/bulk/test_table
%C%_bulk_test_table_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/mcp/test_quota
%C%_mcp_test_quota_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/notes/test_filter
%C%_notes_test_filter_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/notes/test_note
%C%_notes_test_note_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/notes/test_place
%C%_notes_test_place_LDADD = $(server_libs) $(CHECK_LIBS)

# server/store
check_PROGRAMS += %D%/store/test_files %D%/store/test_model %D%/store/test_power %D%/store/test_store
%C%_store_test_files_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_store_test_model_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_store_test_power_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_store_test_store_LDADD = $(server_libs) $(CHECK_LIBS)
dist_noinst_DATA += %D%/store/fixture.h tests/data/notes-format-1.sql

check_PROGRAMS += %D%/store/test_embeddings
%C%_store_test_embeddings_LDADD = $(server_libs) $(CHECK_LIBS)

# server/budget
check_PROGRAMS += %D%/budget/test_budget
%C%_budget_test_budget_LDADD = $(server_libs) $(CHECK_LIBS)

# server/embedding
check_PROGRAMS += %D%/embedding/test_model
%C%_embedding_test_model_LDADD = $(server_libs) $(CHECK_LIBS)

# server/search
check_PROGRAMS += %D%/search/test_codes %D%/search/test_search %D%/search/test_words
%C%_search_test_codes_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/search/test_corrections
%C%_search_test_corrections_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_search_test_search_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_search_test_words_LDADD = $(server_libs) $(CHECK_LIBS)
dist_noinst_DATA += %D%/search/support.h
check_PROGRAMS += %D%/search/test_by_text %D%/search/test_text_kernels
%C%_search_test_by_text_SOURCES = %D%/search/test_by_text.c %D%/search/text_judge.c %D%/search/text_judge.h
%C%_search_test_by_text_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_search_test_text_kernels_LDADD = $(server_libs) $(CHECK_LIBS)

# server/index
check_PROGRAMS += %D%/index/test_postings
%C%_index_test_postings_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/index/test_index %D%/index/test_recovery
%C%_index_test_index_SOURCES = %D%/index/test_index.c %D%/index/world.c %D%/index/world.h
%C%_index_test_index_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_index_test_recovery_SOURCES = %D%/index/test_recovery.c %D%/index/world.c %D%/index/world.h
%C%_index_test_recovery_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=write_all,--wrap=folder_create,--wrap=folder_remove \
	-Wl,--wrap=folder_sync_file,--wrap=store_save_manifests
%C%_index_test_recovery_LDADD = $(server_libs) $(CHECK_LIBS)

# server/client, server/log
check_PROGRAMS += %D%/client/test_client %D%/client/test_reply %D%/log/test_follower %D%/log/test_wire
%C%_client_test_client_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_log_test_follower_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_client_test_reply_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_log_test_wire_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/log/test_key_walk
%C%_log_test_key_walk_LDADD = $(server_libs) $(CHECK_LIBS)

# server/api
check_PROGRAMS += %D%/api/test_openapi
%C%_api_test_openapi_SOURCES = %D%/api/test_openapi.c server/main/routes.c
%C%_api_test_openapi_CFLAGS = $(server_cflags) $(CHECK_CFLAGS)
%C%_api_test_openapi_LDADD = $(server_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/api/test_searching
%C%_api_test_searching_LDADD = $(server_libs) $(CHECK_LIBS)

# Each file here finds the headers of the server's libraries.
%D%/%.o: AM_CFLAGS += $(MICROHTTPD_CFLAGS) $(SQLITE_CFLAGS) $(NETTLE_CFLAGS)

# Vectors, in server/index and server/search
check_PROGRAMS += %D%/index/test_kernels %D%/index/test_vectors %D%/search/test_by_vector
%C%_index_test_kernels_LDADD = server/libserver.a
%C%_index_test_vectors_LDADD = $(server_libs) $(CHECK_LIBS)
%C%_search_test_by_vector_LDADD = $(server_libs) $(CHECK_LIBS)
