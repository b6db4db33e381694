# The topology swarmed on this machine, with real Docker Engines.
system_tests += %D%/blocked.sh %D%/booted.sh %D%/encrypted.sh %D%/failure.sh %D%/keys.sh %D%/life.sh %D%/sources.sh %D%/update.sh \
	%D%/hangs.sh %D%/images.sh %D%/lost_in_restore.sh %D%/lost_notes.sh %D%/smallest.sh %D%/unbound.sh %D%/words.sh \
	%D%/workload.sh %D%/workload_files.sh
EXTRA_DIST += %D%/model.c %D%/watch_http.py
system_tests += %D%/graceful.sh %D%/image_port.sh %D%/ready_image.sh %D%/release.sh %D%/shop_booted.sh
