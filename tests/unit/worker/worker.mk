# worker/fetch, worker/gdal, worker/raster

# worker/settings

# worker/stac

# worker/vector

# worker/models
