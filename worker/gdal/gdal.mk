worker_gdal_sources += %D%/dataset.h
