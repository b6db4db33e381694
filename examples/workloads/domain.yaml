# A web server under your domain, with a certificate that renews itself (docs/operating/domains.md).
#
#     memories deploy examples/workloads/domain.yaml --set network.domain=YOUR.NAME     # prints the DNS record to make
#     memories status shop                                                              # until it has its certificate
#     memories update shop --set network.acme.directory=production                      # one that browsers trust
topology: standalone
provider: aws
name: shop
config:
  defaults: "1.2"
  region: us-west-2
  network:
    domain: shop.example.org
    acme: {directory: staging}
  workload:
    command: [sh, -c, 'echo Hello >index.html && exec python3 -m http.server --bind %a 8080']
    ports: [8080]
    health: {path: /}
