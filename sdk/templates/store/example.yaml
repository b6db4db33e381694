# @NAME@ on this machine:  memories deploy example.yaml
topology: @NAME@
provider: local
config:
  members: 3
