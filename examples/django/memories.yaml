name: shop
topology: standalone
config:
  defaults: "1.2"
  network: {domain: shop.example}
  workload:
    directory: .
    build: python
    database: postgresql
    environment: {SECRET_KEY: "secret:django"}
    release: python manage.py migrate
    services: {web: gunicorn --threads 40 shop.wsgi, worker: python worker.py}
    jobs: {clean: {at: "0 3 * * *", command: python manage.py clearsessions}}
