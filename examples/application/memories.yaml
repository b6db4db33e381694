# A web application with Redis and a password, in the long forms of docs/topologies/standalone.md.
topology: standalone
name: shop
config:
  defaults: "1.2"
  workload:
    directory: ./app
    release: [python3, "%p/migrate.py"]
    packages: [{name: redis-server, commands: [redis-server]}]
    environment: {DB_ADDRESS: "%a", DB_PASSWORD: "secret:db"}
    services:
      - name: db
        command: [sh, -c, 'echo "requirepass $DB_PASSWORD" | exec redis-server - --bind "$DB_ADDRESS" --appendonly yes']
      - name: web
        command: [python3, "%p/server.py", "%a", "8080"]
    ports: [8080]
    health: {path: /health}
