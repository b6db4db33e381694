EXTRA_DIST += %D%/harness.py

# The Memories Server. HTTP and the gateway

# Notes

# Durability

# The quality of search
sanitized_tests += %D%/search.sh
plain_tests += %D%/recall.sh
EXTRA_DIST += %D%/recall.py %D%/search.py

# Replicas
sanitized_tests += %D%/etcd.sh %D%/linearizable.sh %D%/replicas.sh
EXTRA_DIST += %D%/etcd.py %D%/etcd_cluster.py %D%/following.py %D%/linearizability.py %D%/linearizable.py %D%/replicas.py

# Other people's clients

# The page

# In deployments
sanitized_tests += %D%/cloud.sh %D%/consensus.sh %D%/standalone.sh
