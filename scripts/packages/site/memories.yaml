# The site that life.sh deploys with the packages of earlier releases, so it has only keys which they all know.
topology: standalone
provider: ssh
name: site
config:
  hosts: [root@10.0.0.2]
  workload:
    directory: .
    database: postgresql
    release: psql -c 'CREATE TABLE IF NOT EXISTS orders (item text)'
    services: {web: gunicorn orders}
  network:
    domain: shop.example.org
    acme: {directory: "https://10.0.0.1:14000/dir", root: /root/pebble.pem, resolver: "10.0.0.1:8053"}
