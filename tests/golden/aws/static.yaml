# One node with an address that stays, which its program is told.
topology: standalone
provider: aws
config:
  region: us-west-2
  network: {static_ips: true}
  workload: {command: [server, --advertise, "%r:9000"]}
