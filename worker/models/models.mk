worker_sources +=
