# Three nodes that agree on what they store (Raft), one in each zone, so that the loss of a zone leaves a majority.
#
#   memories deploy consensus.yaml                    on GCP
#   memories deploy consensus.yaml --provider local   on this machine
topology: consensus
provider: gcp
config:
  defaults: "1.2"
  consensus:
    algorithm: raft
    min_nodes: 3
    max_nodes: 5
    quorum_size: 2 # the majority of three
  node_specs:
    - id: node1
      machine_type: n2-standard-2
      zone: us-west1-a
    - id: node2
      machine_type: n2-standard-2
      zone: us-west1-b
    - id: node3
      machine_type: n2-standard-2
      zone: us-west1-c
  network:
    vpc_name: consensus-vpc
    subnet_name: consensus-subnet
