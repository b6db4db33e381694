# The Memories Server on a cluster of three: a note that it has acknowledged survives the loss of a node.
#
#   memories deploy server.yaml --name notes
#   eval "$(memories env notes)"
topology: consensus
provider: local
config:
  defaults: "1.2"
  server:
    gateway:
      tokens:
        - {name: agent, right: write} # MEMORIES_SERVER_TOKEN_AGENT
