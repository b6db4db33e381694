server_sources += %D%/kind.h %D%/log.c %D%/log.h %D%/own.c

# What the logs that lie elsewhere share
server_sources += %D%/follower.c %D%/follower.h %D%/wire.c %D%/wire.h

server_sources += %D%/primary.c
server_sources += %D%/etcd.c %D%/etcd.h %D%/etcd_change.c %D%/etcd_follow.c %D%/etcd_gateway.c %D%/etcd_present.c \
	%D%/etcd_receipt.c %D%/etcd_room.c %D%/etcd_turn.c %D%/key_walk.c
