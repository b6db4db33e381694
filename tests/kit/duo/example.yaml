# duo on this machine:  memories deploy example.yaml
topology: duo
provider: local
config:
  command: [memories-server, --listen, "%a", --port, "8000", --node, "%n"]
  health:
    port: 8000
    path: /healthz
