service_sources += %D%/decimal.c
service_sources += %D%/decimal.h
service_sources += %D%/json_members.c
service_sources += %D%/json_reader.c
service_sources += %D%/json_reader.h
service_sources += %D%/json_value.h
service_sources += %D%/text_window.c
service_sources += %D%/text_window.h
