worker_gdal_sources += %D%/confine.c %D%/dataset.c %D%/dataset.h %D%/geotiff.c \
	%D%/remote_file.c %D%/remote_file.h %D%/remote_vsi.c
