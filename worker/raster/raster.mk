worker_gdal_sources += %D%/raster.h
