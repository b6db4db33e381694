worker_gdal_sources += %D%/allowance.h %D%/confine.c %D%/confine.h %D%/dataset.c %D%/dataset.h %D%/geotiff.c \
	%D%/geotiff.h %D%/remote_file.c %D%/remote_file.h %D%/remote_vsi.c %D%/remote_vsi.h
