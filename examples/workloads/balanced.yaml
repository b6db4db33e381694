# A web server behind a load balancer: one address, and no request is lost to an update. On local it needs haproxy.
#
#     memories deploy examples/workloads/balanced.yaml
#     memories update site --set workload.environment.GREETING=Welcome
#
# For HTTPS, see domain.yaml.
topology: standalone
provider: local
name: site
config:
  defaults: "1.2"
  network:
    load_balancer:
      ports: [8080]
  workload:
    environment: {GREETING: Hello}
    command: [sh, -c, 'echo "$GREETING" >index.html && exec python3 -m http.server --bind %a 8080']
    ports: [8080]
    health: {path: /}
