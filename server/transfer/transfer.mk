# The program `memories-transfer`, which converts backups between topologies on the user's machine.
server_memories_transfer_SOURCES = \
	%D%/files.c \
	%D%/main.c \
	%D%/members.c %D%/members.h \
	%D%/notes.c \
	%D%/notes_tar.c \
	%D%/pax.h %D%/pax_read.c %D%/pax_write.c \
	%D%/snapshot.h %D%/snapshot_read.c %D%/snapshot_write.c \
	%D%/transfer.c %D%/transfer.h \
	%D%/unseen.c %D%/unseen.h
server_memories_transfer_CFLAGS = $(server_cflags)
server_memories_transfer_LDADD = $(server_libs)

if WITH_SERVER
pkglibexec_PROGRAMS += server/memories-transfer
endif
