EXTRA_DIST += %D%/harness.py

# The Memories Server. HTTP and the gateway

# Notes

# Durability

# The quality of search

# Replicas

# Other people's clients

# The page

# In deployments
sanitized_tests += %D%/cloud.sh %D%/consensus.sh %D%/standalone.sh
