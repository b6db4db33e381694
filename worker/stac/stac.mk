worker_gdal_sources +=
