# PostgreSQL from Debian or Ubuntu on one node. On local it needs root, and the package installed.
#
#     memories deploy examples/workloads/postgresql.yaml
#     PGPASSWORD=$(memories show db --reveal db-password) psql --host ADDRESS --username postgres
topology: standalone
provider: local
name: db
config:
  defaults: "1.2"
  workload:
    user: postgres
    packages: [{name: postgresql, commands: [psql]}]
    environment: {PASSWORD: "secret:db-password"}
    command:
      - sh
      - -ec
      - |
        PATH=$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1):$PATH
        if [ ! -d db ]; then
            rm -rf new
            printenv PASSWORD | initdb --pgdata new --auth scram-sha-256 --pwfile /dev/stdin
            echo "host all all all scram-sha-256" >>new/pg_hba.conf
            mv new db
        fi
        exec env -u PASSWORD postgres -D db -h %a -k ""
    stop_signal: SIGINT # at SIGTERM it would wait for its clients
    stop_timeout_ms: 90000
    ports: [5432]
    health: {start_period_s: 120}
