# Parameters of both kinds: those of each node, and those that Patroni keeps in etcd.
topology: postgres
provider: local
config:
  postgres:
    version: 15
    parameters: {max_connections: 200, log_line_prefix: "%m "}
