# Three nodes in a network of their own: its addresses, subnets and firewall are all given.
topology: consensus
provider: gcp
config:
  defaults: "1.2"
  consensus:
    algorithm: raft
    min_nodes: 3
    max_nodes: 5
  node_specs:
    - {id: node1, machine_type: n2-standard-2, zone: us-west1-a}
    - {id: node2, machine_type: n2-standard-2, zone: us-west1-b}
    - {id: node3, machine_type: n2-standard-2, zone: us-west1-c}
  network:
    vpc_name: consensus-vpc
    subnet_name: consensus-subnet
    firewall_name: consensus-fw
    project_id: my-project
    region: us-west1
    cidr: 10.0.0.0/16
    subnets:
      public:
        enabled: true
        cidr: 10.0.1.0/24
        region: us-west1
      private:
        enabled: true
        cidr: 10.0.2.0/24
        region: us-west1
    security:
      rules:
        - name: allow-internal
          protocol: all
          ports: [] # all of them
          source_ranges: [10.0.0.0/16]
        - name: allow-ssh
          protocol: tcp
          ports: ["22"]
          source_ranges: [0.0.0.0/0]
        - name: allow-api
          protocol: tcp
          ports: ["8000"]
          source_ranges: [0.0.0.0/0]
