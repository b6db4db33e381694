worker_gdal_sources += %D%/cut.c %D%/cut.h %D%/draw.c %D%/grid.c %D%/grid.h %D%/measure.c %D%/raster.h %D%/scene.c \
	%D%/scene.h %D%/slots.c %D%/slots.h %D%/outline.c %D%/stencil.c
