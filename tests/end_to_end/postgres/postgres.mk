# The topology postgres, with real PostgreSQL, Patroni and etcd.
EXTRA_DIST += %D%/writers.py
