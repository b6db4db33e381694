# The program as a whole
check_PROGRAMS += %D%/test_memories_server
%C%_test_memories_server_LDADD = $(CHECK_LIBS)

# server/base, server/http, server/gateway

# server/notes

# server/store

# server/search

# server/log

# Each file here finds the headers of the server's libraries.
%D%/%.o: AM_CFLAGS += $(MICROHTTPD_CFLAGS) $(SQLITE_CFLAGS) $(NETTLE_CFLAGS)
