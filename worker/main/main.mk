worker_main_sources =
