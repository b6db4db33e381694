# Wrong configurations and everything that is said about them: the place, the message, and on the next line what to do.
# Each is read as the file x.yaml. `expect: []` marks the few that are right. Read by tests/unit/operations/config/test_check.c.
cases:
  - name: 'key: a slip'
    topology: standalone
    text: |
      instance_typ: t3.xlarge
    expect:
      - 'x.yaml:1: config.instance_typ: `instance_typ` is not a known key'
      - '  did you mean `instance_type`?'
  - name: 'key: what belongs beside the configuration'
    topology: standalone
    text: |
      config:
        provider: aws
    expect:
      - 'x.yaml:2: config.provider: `provider` is not a known key'
      - '  put this key at the top level of the file, next to `config`; or set it with --provider'
  - name: 'key: letters swapped'
    topology: standalone
    text: |
      network:
        subnets:
          public:
            cdir: 10.0.1.0/24
    expect:
      - 'x.yaml:4: config.network.subnets.public.cdir: `cdir` is not a known key'
      - '  did you mean `cidr`?'
  - name: 'key: camel case'
    topology: standalone
    text: |
      instanceType: t3.xlarge
    expect:
      - 'x.yaml:1: config.instanceType: `instanceType` is not a known key'
      - '  did you mean `instance_type`?'
  - name: 'key: a hyphen'
    topology: standalone
    text: |
      vm-size: Standard_D2s_v3
    expect:
      - 'x.yaml:1: config.vm-size: `vm-size` is not a known key'
      - '  did you mean `vm_size`?'
  - name: 'key: plural'
    topology: consensus
    text: |
      node_spec:
        - id: node1
    expect:
      - 'x.yaml:1: config.node_spec: `node_spec` is not a known key'
      - '  did you mean `node_specs`?'
  - name: 'key: in a list'
    topology: consensus
    text: |
      node_specs:
        - id: node1
          machin_type: n2-standard-2
    expect:
      - 'x.yaml:3: config.node_specs[0].machin_type: `machin_type` is not a known key'
      - '  did you mean `machine_type`?'
  - name: 'key: no such thing'
    topology: standalone
    text: |
      colour: red
    expect:
      - 'x.yaml:1: config.colour: `colour` is not a known key'
      - '  known keys: `instance_type`, `machine_type`, `vm_size`, `region`, `zone`, `location`, `project_id`, `resource_group`, `storage`, `hardware`, `network`, `monitoring`, `logging`, `scaling`, `healing`, `backup`, `notify`, `protect`, `update`, `defaults`, `login_key`, `environment_name`, `rebuilt_at`, `maintenance_page`, `isolate`, `uses`, `postgres`, `server`, `registries`, `workload`, `isolation`'
  - name: 'key: a topology''s key under another topology'
    topology: standalone
    text: |
      consensus:
        algorithm: raft
    expect:
      - 'x.yaml:1: config.consensus: `consensus` is not a known key'
      - '  known keys: `instance_type`, `machine_type`, `vm_size`, `region`, `zone`, `location`, `project_id`, `resource_group`, `storage`, `hardware`, `network`, `monitoring`, `logging`, `scaling`, `healing`, `backup`, `notify`, `protect`, `update`, `defaults`, `login_key`, `environment_name`, `rebuilt_at`, `maintenance_page`, `isolate`, `uses`, `postgres`, `server`, `registries`, `workload`, `isolation`'
  - name: 'key: in the wrong place'
    topology: standalone
    text: |
      cidr: 10.0.0.0/16
    expect:
      - 'x.yaml:1: config.cidr: `cidr` is not a known key'
      - '  known keys: `instance_type`, `machine_type`, `vm_size`, `region`, `zone`, `location`, `project_id`, `resource_group`, `storage`, `hardware`, `network`, `monitoring`, `logging`, `scaling`, `healing`, `backup`, `notify`, `protect`, `update`, `defaults`, `login_key`, `environment_name`, `rebuilt_at`, `maintenance_page`, `isolate`, `uses`, `postgres`, `server`, `registries`, `workload`, `isolation`'
  - name: 'key: under a scalar''s name'
    topology: standalone
    text: |
      region:
        name: us-west-2
    expect:
      - 'x.yaml:1: config.region: expected a string, found a mapping'
      - '  The cloud region in which the nodes are created. A deployment cannot move to another region; for example "us-west-2"'
  - name: 'key: subnet of another name'
    topology: standalone
    text: |
      network:
        subnets:
          dmz: {cidr: 10.0.1.0/24}
    expect:
      - 'x.yaml:3: config.network.subnets.dmz: `dmz` is not a known key'
      - '  known keys: `public`, `private`'
  - name: 'type: whole number for text'
    topology: standalone
    text: |
      region: 5
    expect:
      - 'x.yaml:1: config.region: expected a string, found 5'
      - '  put the value in quotes: "5"'
  - name: 'type: truth value for text'
    topology: standalone
    text: |
      zone: true
    expect:
      - 'x.yaml:1: config.zone: expected a string, found true'
      - '  put the value in quotes: "true"'
  - name: 'type: text for a number'
    topology: standalone
    text: |
      storage:
        size: large
    expect:
      - 'x.yaml:2: config.storage.size: expected a whole number, found "large"'
      - '  The size of the disk in GB (10^9 bytes). The default for a boot disk is 20 GB (30 GB on Azure), and a boot disk must be at least as large as its operating system image; for example 100'
  - name: 'type: number in quotes'
    topology: standalone
    text: |
      storage:
        size: "100"
    expect:
      - 'x.yaml:2: config.storage.size: expected a whole number, found "100"'
      - '  write the number without quotes'
  - name: 'type: with a unit'
    topology: standalone
    text: |
      storage:
        size: 100GB
    expect:
      - 'x.yaml:2: config.storage.size: expected a whole number, found "100GB"'
      - '  The size of the disk in GB (10^9 bytes). The default for a boot disk is 20 GB (30 GB on Azure), and a boot disk must be at least as large as its operating system image; for example 100'
  - name: 'type: fraction of a whole'
    topology: standalone
    text: |
      hardware:
        cpu:
          vcpus: 1.5
    expect:
      - 'x.yaml:3: config.hardware.cpu.vcpus: expected a whole number, found 1.5'
      - '  The number of virtual CPUs of each machine. With `provider: local`, this key limits the node''s CPU time if you run memories as root; for example 4'
  - name: 'type: yes for true'
    topology: standalone
    text: |
      network:
        public_ip: yes
    expect:
      - 'x.yaml:2: config.network.public_ip: expected true or false, found "yes"'
      - '  write true without quotes'
  - name: 'type: quoted true'
    topology: standalone
    text: |
      network:
        public_ip: 'true'
    expect:
      - 'x.yaml:2: config.network.public_ip: expected true or false, found "true"'
      - '  write true without quotes'
  - name: 'type: number for true'
    topology: standalone
    text: |
      network:
        nat: 1
    expect:
      - 'x.yaml:2: config.network.nat: expected true or false, found 1'
      - '  Whether nodes without a public address reach the internet through NAT. If false, those nodes can''t download packages from the internet, so their operating system image must already contain all required software'
  - name: 'type: list for a mapping'
    topology: standalone
    text: |
      storage: [100]
    expect:
      - 'x.yaml:1: config.storage: expected a mapping, found a list'
      - '  The size, type and speed of each node''s boot disk. Exception: with `defaults: "1.2"`, these settings apply to the separate data disk of a new cloud node instead, unless `hardware.storage.data_volume.size` is set'
  - name: 'type: text for a mapping'
    topology: standalone
    text: |
      network: consensus-vpc
    expect:
      - 'x.yaml:1: config.network: expected a mapping, found "consensus-vpc"'
      - '  Configures the network, the firewall, the domains and the load balancer of the deployment'
  - name: 'type: mapping for a list'
    topology: consensus
    text: |
      node_specs:
        manager_specs: {vm_size: x}
    expect:
      - 'x.yaml:1: config.node_specs: expected a list, found a mapping'
      - '  The members of the etcd cluster. Each entry has an `id`, and may contain machine settings, such as `instance_type` or `zone`, that override the same keys directly below `config`. Without this key, the cluster has `consensus.min_nodes` members named node1, node2 and so on'
  - name: 'type: text for a list'
    topology: standalone
    text: |
      monitoring:
        metrics: cpu_utilization
    expect:
      - 'x.yaml:2: config.monitoring.metrics: expected a list, found "cpu_utilization"'
      - '  The metrics to collect. By default all metrics are collected'
  - name: 'type: nothing where something is needed'
    topology: standalone
    text: |
      region:
    expect:
      - 'x.yaml:1: config.region: expected a string, found nothing (null)'
      - '  The cloud region in which the nodes are created. A deployment cannot move to another region; for example "us-west-2"'
  - name: 'type: nothing for a mapping'
    topology: standalone
    text: |
      network:
    expect:
      - 'x.yaml:1: config.network: expected a mapping, found nothing (null)'
      - '  Configures the network, the firewall, the domains and the load balancer of the deployment'
  - name: 'type: port as a number'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: ssh, protocol: tcp, ports: [22], source_ranges: [0.0.0.0/0]}
    expect:
      - 'x.yaml:4: config.network.security.rules[0].ports[0]: expected a string, found 22'
      - '  put the value in quotes: "22"'
  - name: 'type: item of a list'
    topology: consensus
    text: |
      node_specs:
        - node1
    expect:
      - 'x.yaml:2: config.node_specs[0]: expected a mapping, found "node1"'
      - '  Sets the size and location of a node''s machine. Each provider uses the keys of its own cloud, and only records the keys of other clouds'
  - name: 'range: no disk'
    topology: standalone
    text: |
      storage: {size: 0}
    expect:
      - 'x.yaml:1: config.storage.size: must be at least 1, found 0'
      - '  The size of the disk in GB (10^9 bytes). The default for a boot disk is 20 GB (30 GB on Azure), and a boot disk must be at least as large as its operating system image; for example 100'
  - name: 'range: negative'
    topology: standalone
    text: |
      storage: {size: -100}
    expect:
      - 'x.yaml:1: config.storage.size: must be at least 1, found -100'
      - '  The size of the disk in GB (10^9 bytes). The default for a boot disk is 20 GB (30 GB on Azure), and a boot disk must be at least as large as its operating system image; for example 100'
  - name: 'range: too large a disk'
    topology: standalone
    text: |
      storage: {size: 1000000}
    expect:
      - 'x.yaml:1: config.storage.size: must be at most 65536, found 1000000'
      - '  The size of the disk in GB (10^9 bytes). The default for a boot disk is 20 GB (30 GB on Azure), and a boot disk must be at least as large as its operating system image; for example 100'
  - name: 'range: no processor'
    topology: standalone
    text: |
      hardware: {cpu: {vcpus: 0}}
    expect:
      - 'x.yaml:1: config.hardware.cpu.vcpus: must be at least 1, found 0'
      - '  The number of virtual CPUs of each machine. With `provider: local`, this key limits the node''s CPU time if you run memories as root; for example 4'
  - name: 'range: no memory'
    topology: standalone
    text: |
      hardware: {memory: {ram: 0}}
    expect:
      - 'x.yaml:1: config.hardware.memory.ram: must be greater than 0, found 0'
      - '  The amount of main memory in GB; for example 16'
  - name: 'range: negative swap space'
    topology: standalone
    text: |
      hardware: {memory: {swap: -1}}
    expect:
      - 'x.yaml:1: config.hardware.memory.swap: must be at least 0, found -1'
      - '  The amount of swap space in GB, or 0 for no swap. A cloud node gets a swap file on its boot disk; for example 4'
  - name: 'range: utilization above 100'
    topology: standalone
    text: |
      scaling: {target_cpu_utilization: 170}
    expect:
      - 'x.yaml:1: config.scaling.target_cpu_utilization: must be at most 100, found 170'
      - '  The target for the average CPU utilization of the nodes, in percent. Autoscaling requires this key. To autoscale a Docker swarm, you also need `swarm.max_nodes` and at least one worker node; for example 70'
  - name: 'range: negative cooldown'
    topology: standalone
    text: |
      scaling: {scale_up_cooldown: -1}
    expect:
      - 'x.yaml:1: config.scaling.scale_up_cooldown: must be at least 0, found -1'
      - '  How long autoscaling waits after it has added nodes before it adds more, in seconds. The default is 300; for example 300'
  - name: 'range: retention of no days'
    topology: standalone
    text: |
      logging: {retention_days: 0}
    expect:
      - 'x.yaml:1: config.logging.retention_days: must be at least 1, found 0'
      - '  The number of days for which logs are kept. AWS rounds the value up to a period that CloudWatch supports (1, 3, 5, 7, 14, 30, 60, 90 and so on). Google Cloud keeps logs for 30 days by default. Azure supports 30 to 730 days; for example 30'
  - name: 'range: threshold above 100 per cent'
    topology: standalone
    text: |
      monitoring:
        alerts:
          - {type: memory, threshold: 120, duration: 300}
    expect:
      - 'x.yaml:3: config.monitoring.alerts[0].threshold: must be at most 100, found 120'
      - '  The threshold of this alert type is a percentage'
  - name: 'range: more than 7 members'
    topology: consensus
    text: |
      consensus: {max_nodes: 9}
    expect:
      - 'x.yaml:1: config.consensus.max_nodes: must be at most 7, found 9'
      - '  The maximum number of members in the etcd cluster. The default is 7'
  - name: 'range: a port beyond the last'
    topology: consensus
    text: |
      consensus: {client_port: 70000}
    expect:
      - 'x.yaml:1: config.consensus.client_port: must be at most 65535, found 70000'
      - '  The port on which etcd accepts clients. To change it in a cluster with several members, stop the cluster first'
  - name: 'choice: architecture'
    topology: standalone
    text: |
      hardware: {cpu: {architecture: x86-64}}
    expect:
      - 'x.yaml:1: config.hardware.cpu.architecture: expected "x86_64" or "arm64", found "x86-64"'
      - '  did you mean "x86_64"?'
  - name: 'choice: protocol'
    topology: standalone
    text: |
      network: {security: {rules: [{name: a, protocol: TCP, source_ranges: [0.0.0.0/0]}]}}
    expect:
      - 'x.yaml:1: config.network.security.rules[0].protocol: "TCP" is not a protocol'
      - '  did you mean "tcp"?'
  - name: 'choice: protocols by name and number'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: a, protocol: 50, source_ranges: [10.0.0.0/8]}
            - {name: b, protocol: '50', source_ranges: [10.0.0.0/8]}
            - {name: c, protocol: esp, source_ranges: [10.0.0.0/8]}
            - {name: d, protocol: 6, ports: ['22'], source_ranges: [10.0.0.0/8]}
    expect: []
  - name: 'choice: protocol that there is not'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: a, protocol: 256, source_ranges: [10.0.0.0/8]}
            - {name: b, protocol: -1, source_ranges: [10.0.0.0/8]}
            - {name: c, protocol: '-1', source_ranges: [10.0.0.0/8]}
            - {name: d, protocol: http, source_ranges: [10.0.0.0/8]}
            - {name: e, protocol: esp, ports: ['22'], source_ranges: [10.0.0.0/8]}
    expect:
      - 'x.yaml:4: config.network.security.rules[0].protocol: must be at most 255, found 256'
      - '  The protocol: tcp, udp, icmp or all. Any other protocol can be given by name or number, such as esp or 50, and has no ports; for example "tcp"'
      - 'x.yaml:5: config.network.security.rules[1].protocol: must be at least 0, found -1'
      - '  The protocol: tcp, udp, icmp or all. Any other protocol can be given by name or number, such as esp or 50, and has no ports; for example "tcp"'
      - 'x.yaml:6: config.network.security.rules[2].protocol: "-1" is not a protocol'
      - '  did you mean "all"?'
      - 'x.yaml:7: config.network.security.rules[3].protocol: "http" is not a protocol'
      - '  did you mean "tcp"?'
      - 'x.yaml:8: config.network.security.rules[4].ports: the protocol "esp" has no ports'
      - '  omit `ports` or leave it empty, or use the protocol tcp or udp'
  - name: 'choice: metric'
    topology: standalone
    text: |
      monitoring: {metrics: [cpu_utilisation]}
    expect:
      - 'x.yaml:1: config.monitoring.metrics[0]: expected "cpu_utilization", "memory_usage", "disk_io" or "network_traffic", found "cpu_utilisation"'
      - '  did you mean "cpu_utilization"?'
  - name: 'choice: alert'
    topology: standalone
    text: |
      monitoring: {alerts: [{type: cpus, threshold: 80}]}
    expect:
      - 'x.yaml:1: config.monitoring.alerts[0].type: expected "cpu", "memory", "space", "disk" or "network", found "cpus"'
      - '  did you mean "cpu"?'
  - name: 'choice: level'
    topology: standalone
    text: |
      logging: {level: warn}
    expect:
      - 'x.yaml:1: config.logging.level: expected "debug", "info", "warning" or "error", found "warn"'
      - '  did you mean "warning"?'
  - name: 'choice: a provider''s own key'
    topology: standalone
    text: |
      isolation: proces
    expect:
      - 'x.yaml:1: config.isolation: expected "auto", "process", "namespace" or "machine", found "proces"'
      - '  did you mean "process"?'
  - name: 'choice: algorithm'
    topology: consensus
    text: |
      consensus: {algorithm: paxos}
    expect:
      - 'x.yaml:1: config.consensus.algorithm: expected raft, found "paxos"'
      - '  set `algorithm` to raft, or remove that key'
  - name: 'format: prefix too long'
    topology: standalone
    text: |
      network:
        cidr: 10.0.0.0/33
    expect:
      - 'x.yaml:2: config.network.cidr: "10.0.0.0/33" is not a CIDR block'
      - '  the prefix length after the slash must be 0 to 32'
  - name: 'format: no prefix'
    topology: standalone
    text: |
      network:
        cidr: 10.0.0.0
    expect:
      - 'x.yaml:2: config.network.cidr: "10.0.0.0" is not a CIDR block'
      - '  add a prefix length: 10.0.0.0/32 for this single address'
  - name: 'format: host bits'
    topology: standalone
    text: |
      network:
        cidr: 10.0.1.5/16
    expect:
      - 'x.yaml:2: config.network.cidr: "10.0.1.5/16" is not a CIDR block'
      - '  a CIDR must begin at the first address of its range: 10.0.0.0/16'
  - name: 'format: no address'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: ssh, protocol: tcp, source_ranges: [anywhere]}
    expect:
      - 'x.yaml:4: config.network.security.rules[0].source_ranges[0]: "anywhere" is not a CIDR block'
      - '  a CIDR looks like 10.0.0.0/16'
  - name: 'format: ports descending'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: api, protocol: tcp, ports: [8010-8000], source_ranges: [0.0.0.0/0]}
    expect:
      - 'x.yaml:4: config.network.security.rules[0].ports[0]: "8010-8000" is not a port or a range of ports'
      - '  the lower port comes first: "8000-8010"'
  - name: 'format: port by name'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: ssh, protocol: tcp, ports: [ssh], source_ranges: [0.0.0.0/0]}
    expect:
      - 'x.yaml:4: config.network.security.rules[0].ports[0]: "ssh" is not a port or a range of ports'
      - '  write "22" or "8000-8010"; ports go up to 65535'
  - name: 'format: port beyond the last'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: x, protocol: tcp, ports: ['65536'], source_ranges: [0.0.0.0/0]}
    expect:
      - 'x.yaml:4: config.network.security.rules[0].ports[0]: "65536" is not a port or a range of ports'
      - '  write "22" or "8000-8010"; ports go up to 65535'
  - name: 'pattern: name of a network'
    topology: standalone
    text: |
      network: {vpc_name: 1st}
    expect:
      - 'x.yaml:1: config.network.vpc_name: "1st" is not valid as the network''s name'
      - '  The name of the network on AWS and Google Cloud. The name starts with a letter and consists of letters, digits, hyphens, underscores and dots; for example "consensus-vpc"'
  - name: 'pattern: region'
    topology: standalone
    text: |
      region: us_west
    expect:
      - 'x.yaml:1: config.region: "us_west" is not valid as the region'
      - '  The cloud region in which the nodes are created. A deployment cannot move to another region; for example "us-west-2"'
  - name: 'pattern: machine'
    topology: standalone
    text: |
      instance_type: t3 xlarge
    expect:
      - 'x.yaml:1: config.instance_type: "t3 xlarge" is not valid as the instance type'
      - '  The EC2 instance type of the nodes on AWS. The default is t3.medium, or a current-generation type that meets the minimum requirements in the key `hardware`; for example "t3.xlarge"'
  - name: 'pattern: project'
    topology: standalone
    text: |
      project_id: My Project
    expect:
      - 'x.yaml:1: config.project_id: "My Project" is not valid as the project'
      - '  The id of the Google Cloud project that contains the resources and is billed for them. An id consists of lowercase letters, digits and hyphens, with the prefix DOMAIN: for a domain-scoped project; for example "my-project"'
  - name: 'pattern: log group'
    topology: standalone
    text: |
      logging: {cloudwatch: {log_group: 'a b'}}
    expect:
      - 'x.yaml:1: config.logging.cloudwatch.log_group: "a b" is not valid as the log group'
      - '  The name of the log group, which consists of letters, digits and the characters . - _ / #. The default is /memories/ID, where ID is the deployment''s id; for example "/aws/standalone/instance"'
  - name: 'missing: id of a node'
    topology: consensus
    text: |
      node_specs:
        - id: node1
        - machine_type: n2-standard-2
    expect:
      - 'x.yaml:3: config.node_specs[1]: the key `id` is missing'
      - '  The name of the member''s node. It must be a DNS label (lowercase letters, digits and hyphens); for example "node1"'
  - name: 'missing: parts of a rule'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - name: ssh
    expect:
      - 'x.yaml:4: config.network.security.rules[0]: the key `protocol` is missing'
      - '  The protocol: tcp, udp, icmp or all. Any other protocol can be given by name or number, such as esp or 50, and has no ports; for example "tcp"'
      - 'x.yaml:4: config.network.security.rules[0]: the key `source_ranges` is missing'
      - '  The CIDR blocks from which the rule allows traffic; for example ["0.0.0.0/0"]'
  - name: 'format: names of environment variables'
    topology: standalone
    text: |
      workload:
        command: [sleep]
        environment:
          spring.datasource.url: x
          MY-VAR: x
          A=B: x
          X Y: x
          '': x
    expect:
      - 'x.yaml:6: config.workload.environment["A=B"]: "A=B" is not the name of an environment variable'
      - '  write `A: …`: only the variable''s name goes before the colon, and its value goes after the colon'
      - 'x.yaml:7: config.workload.environment["X Y"]: "X Y" is not the name of an environment variable'
      - '  a variable''s name must not be empty, and must not contain spaces, = or control characters'
      - 'x.yaml:8: config.workload.environment[""]: "" is not the name of an environment variable'
      - '  a variable''s name must not be empty, and must not contain spaces, = or control characters'
  - name: 'missing: threshold'
    topology: standalone
    text: |
      monitoring: {alerts: [{type: cpu}]}
    expect:
      - 'x.yaml:1: config.monitoring.alerts[0]: the key `threshold` is missing'
      - '  The value above which the alert is raised: a percentage for cpu, memory and space, or bytes per second for disk and network; for example 80'
  - name: 'missing: command of a service'
    topology: standalone
    text: |
      workload:
        services:
          - name: web
    expect:
      - 'x.yaml:3: config.workload.services[0].command: expected `command` or `image`, found neither'
      - '  add the key `command` or `image`'
  - name: 'missing: no nodes at all'
    topology: consensus
    text: |
      node_specs: []
    expect:
      - 'x.yaml:1: config.node_specs: must have at least 1 item, found 0'
  - name: 'repeated: metric'
    topology: standalone
    text: |
      monitoring:
        metrics:
          - disk_io
          - disk_io
    expect:
      - 'x.yaml:4: config.monitoring.metrics[1]: "disk_io" is already in the list, at [0]'
  - name: 'repeated: port'
    topology: standalone
    text: |
      network: {security: {rules: [{name: a, protocol: tcp, ports: ['22', '22'], source_ranges: [0.0.0.0/0]}]}}
    expect:
      - 'x.yaml:1: config.network.security.rules[0].ports[1]: "22" is already in the list, at [0]'
  - name: 'repeated: name of a rule'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - {name: ssh, protocol: tcp, ports: ['22'], source_ranges: [10.0.0.0/8]}
            - {name: ssh, protocol: tcp, ports: ['22'], source_ranges: [0.0.0.0/0]}
    expect:
      - 'x.yaml:5: config.network.security.rules[1].name: the rule "ssh" is already in the list, at [0]'
      - '  give each rule a unique name'
  - name: 'repeated: key'
    topology: standalone
    text: |
      region: us-west-2
      zone: us-west-2a
      region: us-east-1
    expect:
      - 'x.yaml:3:1: the key `region` is given twice'
      - '  the key is first given on line 1'
  - name: 'repeated: id of a node'
    topology: consensus
    text: |
      node_specs:
        - id: node1
        - id: node2
        - id: node1
    expect:
      - 'x.yaml:4: config.node_specs[2].id: "node1" is already the id of config.node_specs[0]'
      - '  give each node a unique name'
  - name: 'subnet outside its network'
    topology: standalone
    text: |
      network:
        cidr: 10.0.0.0/16
        subnets:
          public:
            cidr: 10.1.1.0/24
    expect:
      - 'x.yaml:5: config.network.subnets.public.cidr: the subnet "10.1.1.0/24" is not inside the network''s CIDR "10.0.0.0/16"'
      - '  choose a CIDR inside config.network.cidr, or enlarge config.network.cidr'
  - name: 'subnet wider than its network'
    topology: standalone
    text: |
      network:
        cidr: 10.0.0.0/16
        subnets:
          private:
            cidr: 10.0.0.0/8
    expect:
      - 'x.yaml:5: config.network.subnets.private.cidr: the subnet "10.0.0.0/8" is not inside the network''s CIDR "10.0.0.0/16"'
      - '  choose a CIDR inside config.network.cidr, or enlarge config.network.cidr'
  - name: 'subnet of another family'
    topology: standalone
    text: |
      network:
        cidr: 10.0.0.0/16
        subnets:
          private:
            cidr: fd00::/64
    expect:
      - 'x.yaml:5: config.network.subnets.private.cidr: the subnet "fd00::/64" is not inside the network''s CIDR "10.0.0.0/16"'
      - '  choose a CIDR inside config.network.cidr, or enlarge config.network.cidr'
  - name: 'subnets overlap'
    topology: standalone
    text: |
      network:
        cidr: 10.0.0.0/16
        subnets:
          public:
            cidr: 10.0.0.0/17
          private:
            cidr: 10.0.64.0/24
    expect:
      - 'x.yaml:7: config.network.subnets.private.cidr: "10.0.64.0/24" overlaps the public subnet''s "10.0.0.0/17"'
      - '  give each subnet a separate CIDR'
  - name: 'subnets overlap, one is not enabled'
    topology: standalone
    text: |
      network:
        subnets:
          public: {cidr: 10.0.0.0/17, enabled: false}
          private: {cidr: 10.0.64.0/24}
    expect: []
  - name: 'ports of a protocol without ports'
    topology: standalone
    text: |
      network:
        security:
          rules:
            - name: ping
              protocol: icmp
              ports: ['8']
              source_ranges: [0.0.0.0/0]
    expect:
      - 'x.yaml:6: config.network.security.rules[0].ports: the protocol "icmp" has no ports'
      - '  omit `ports` or leave it empty, or use the protocol tcp or udp'
  - name: 'quorum is no majority'
    topology: consensus
    text: |
      consensus:
        min_nodes: 3
        quorum_size: 1
    expect:
      - 'x.yaml:3: config.consensus.quorum_size: expected 2, the majority of 3 members, found 1: Raft decides by majority; with a smaller quorum, the two sides of a network partition could make conflicting decisions'
      - '  set quorum_size to 2, or remove the key'
  - name: 'more at least than at most'
    topology: consensus
    text: |
      consensus:
        min_nodes: 5
        max_nodes: 3
    expect:
      - 'x.yaml:2: config.consensus.min_nodes: min_nodes is 5, which is more than max_nodes, 3'
      - '  lower min_nodes or raise max_nodes'
  - name: 'fewer nodes than at least'
    topology: consensus
    text: |
      consensus:
        min_nodes: 3
      node_specs:
        - id: node1
    expect:
      - 'x.yaml:3: config.node_specs: expected at least 3 nodes (config.consensus.min_nodes), found 1'
      - '  add nodes, or lower config.consensus.min_nodes'
  - name: 'name of a node'
    topology: consensus
    text: |
      node_specs:
        - id: Node_1
    expect:
      - 'x.yaml:2: config.node_specs[0].id: expected a DNS label (1 to 63 of a-z, 0-9 and -, no - at either end), found "Node_1"'
      - '  choose a name such as node1'
  - name: 'two ways to say what runs'
    topology: standalone
    text: |
      workload:
        command: [a]
        services: [{name: b, command: [b]}]
    expect:
      - 'x.yaml:1: config.workload: expected either `command` or `services`, found both'
      - '  move `command` into an entry of `services`'
  - name: 'file: a slip in a whole file'
    topology: standalone
    text: |
      topology: standalone
      providr: aws
      config: {}
    expect:
      - 'x.yaml:2: providr: `providr` is not a known key'
      - '  did you mean `provider`?'
  - name: 'file: config beside topology'
    topology: standalone
    text: |
      topology: standalone
      provider: aws
      region: us-west-2
    expect:
      - 'x.yaml:3: region: `region` is not a known key'
      - '  except for `topology`, `provider` and `name`, all keys belong under `config`'
  - name: 'file: a name with capitals'
    topology: standalone
    text: |
      topology: standalone
      name: Web
      config: {}
    expect:
      - 'x.yaml:2: name: "Web" is not a valid name for a deployment'
      - '  use at most 63 lower-case letters, digits and hyphens; start with a letter, and do not end with a hyphen'
  - name: 'file: config is a list'
    topology: standalone
    text: |
      topology: standalone
      config:
        - region
    expect:
      - 'x.yaml:2: config: expected a mapping, found a list'
  - name: 'file: a tab'
    topology: standalone
    text: "network:\n\tcidr: 10.0.0.0/16\n"
    expect:
      - 'x.yaml:2:1: this line is indented with a tab'
      - '  indent YAML with spaces'
  - name: 'file: JSON that ends too early'
    topology: standalone
    text: |
      {"region": "us-west-2"
    expect:
      - 'x.yaml:2:1: did not find expected '','' or ''}'' (while parsing a flow mapping that began on line 1)'
  - name: 'file: JSON, wrong value'
    topology: standalone
    text: |
      {
        "region": "us-west-2",
        "storage": {
          "size": "100"
        }
      }
    expect:
      - 'x.yaml:4: config.storage.size: expected a whole number, found "100"'
      - '  write the number without quotes'
  - name: 'file: indented like Python'
    topology: standalone
    text: |
      network: {
        public_ip: True,
        cidr: 10.0.0.0/40
      }
    expect:
      - 'x.yaml:3: config.network.cidr: "10.0.0.0/40" is not a CIDR block'
      - '  the prefix length after the slash must be 0 to 32'
  - name: 'file: paths in a whole file'
    topology: standalone
    text: |
      topology: standalone
      config:
        storage:
          size: none
    expect:
      - 'x.yaml:4: config.storage.size: expected a whole number, found "none"'
      - '  The size of the disk in GB (10^9 bytes). The default for a boot disk is 20 GB (30 GB on Azure), and a boot disk must be at least as large as its operating system image; for example 100'
  - name: 'notations of docker-compose'
    topology: swarmed
    text: |
      services:
        - name: web
          image: nginx
          volumes: ["content:/srv"]
          ports: ["80:8080"]
          env: ["COLOUR=green"]
    expect:
      - 'x.yaml:4: config.services[0].volumes[0]: expected a mapping, found "content:/srv"'
      - '  for example {"name":"data","path":"/var/lib/data"}'
      - 'x.yaml:5: config.services[0].ports[0]: expected a mapping, found "80:8080"'
      - '  for example {"published":8080,"target":80}'
      - 'x.yaml:6: config.services[0].env: expected a mapping, found a list'
      - '  The environment variables of the service. Docker''s `{{ }}` templates in the values are not expanded, but passed as written. Each container also receives the name of its node in the variable MEMORIES_NODE_NAME; for example {"LOG_LEVEL":"info"}'
  - name: 'all at once'
    topology: consensus
    text: |
      region: 5
      node_specs:
        - id: node1
          zone: [a]
        - machine_type: n2-standard-2
      network:
        cidr: 10.0.0.0/16
        subnets:
          public: {cidr: 10.9.0.0/24}
          privat: {cidr: 10.0.2.0/24}
      logging:
        level: loud
    expect:
      - 'x.yaml:1: config.region: expected a string, found 5'
      - '  put the value in quotes: "5"'
      - 'x.yaml:4: config.node_specs[0].zone: expected a string, found a list'
      - '  The availability zone in which the nodes are created, within the cloud region. On Azure, the zones are "1", "2" and "3". By default, the nodes of each role (such as the managers or the workers of a Docker swarm) are spread over three zones that offer the machine type; for example "us-west-2a"'
      - 'x.yaml:5: config.node_specs[1]: the key `id` is missing'
      - '  The name of the member''s node. It must be a DNS label (lowercase letters, digits and hyphens); for example "node1"'
      - 'x.yaml:10: config.network.subnets.privat: `privat` is not a known key'
      - '  did you mean `private`?'
      - 'x.yaml:12: config.logging.level: expected "debug", "info", "warning" or "error", found "loud"'
      - 'x.yaml:9: config.network.subnets.public.cidr: the subnet "10.9.0.0/24" is not inside the network''s CIDR "10.0.0.0/16"'
      - '  choose a CIDR inside config.network.cidr, or enlarge config.network.cidr'
  - name: 'agent: times'
    topology: standalone
    text: |
      healing: {after: 2min}
      backup:
        every: 0
        to: /var/backups
    expect:
      - 'x.yaml:1: config.healing.after: "2min" is not valid as the time before a node is healed'
      - '  How long a node must have been failing its health checks before the daemon `memories agent` restarts or replaces the node. Write a whole number followed by s, m, h or d (seconds, minutes, hours or days), or a number of seconds; for example "90m"'
      - 'x.yaml:3: config.backup.every: must be at least 1, found 0'
      - '  The interval between scheduled backups. Write a whole number followed by s, m, h or d (seconds, minutes, hours or days), or a number of seconds; for example "90m"'
  - name: 'agent: a webhook is not repeated, and an address can''t be an option of sendmail'
    topology: standalone
    text: |
      notify:
        webhook: chat.example.com/hooks/key
        mail: [-operator@example.com]
    expect:
      - 'x.yaml:2: config.notify.webhook: the value is not valid as the URL that gets each notification'
      - '  A URL to which the daemon `memories agent` sends each notification about a failure or an alert, as JSON. Give a URL that starts with https:// or http://, or secret:NAME; for example "secret:webhook"'
      - 'x.yaml:3: config.notify.mail[0]: "-operator@example.com" is not valid as the e-mail address'
      - '  for example "operator@example.com"'
