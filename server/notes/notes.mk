server_sources += %D%/filter.h
server_sources += %D%/note.h
server_sources += %D%/place.h
