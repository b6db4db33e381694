# One node whose load is watched and whose log text is kept for a month.
topology: standalone
provider: aws
config:
  defaults: "1.2"
  instance_type: t3.xlarge
  region: us-west-2
  monitoring:
    enabled: true
    metrics: [cpu_utilization, memory_usage, disk_io, network_traffic]
    alerts:
      - type: cpu
        threshold: 80 # per cent
        duration: 300 # seconds
      - type: memory
        threshold: 85
        duration: 300
  logging:
    level: info
    retention_days: 30
    cloudwatch:
      enabled: true
      log_group: /aws/standalone/instance
