server_sources += %D%/relay.h
