# One node with a graphics processor, and with disks that say what they must be able to do.
topology: standalone
provider: aws
config:
  defaults: "1.2"
  instance_type: g4dn.xlarge # has the GPU asked for below
  region: us-west-2
  hardware:
    cpu:
      vcpus: 4
      architecture: x86_64
    memory:
      ram: 16 # GB
      swap: 4
    storage:
      root_volume:
        size: 100 # GB
        type: gp3
        iops: 3000
        throughput: 125 # MB a second
      data_volume:
        size: 500
        type: gp3
        iops: 6000
        throughput: 250
    gpu:
      type: nvidia_tesla_t4
      count: 1
      memory: 16 # GB
