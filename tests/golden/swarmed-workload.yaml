# The shop of the guide, with a worker and a job, on a manager and a worker.
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  workload:
    directory: ./workload
    build: {language: node, tools: project}
    keep: []
    environment: {NODE_ENV: production, ADMIN_TOKEN: "secret:ADMIN_TOKEN"}
    release: npm run migrate
    health: {path: /up}
    services:
      web: npm start
      mail: {command: node mail.js %d/outbox, stop_timeout_ms: 60000}
    jobs:
      report: {at: "0 3 1 1 1", command: node report.js}
  network:
    domain: shop.example.org
