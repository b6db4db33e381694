# A reserved public address, which the workload is told.
topology: standalone
provider: gcp
config:
  region: us-west1
  network: {static_ips: true}
  workload: {command: [serve, --advertise, '%r']}
