# One node: the simplest deployment, for development and small applications.
#
#   memories deploy standalone.yaml                    on AWS
#   memories deploy standalone.yaml --provider local   on this machine
topology: standalone
provider: aws
config:
  defaults: "1.2"
  instance_type: t3.xlarge
  region: us-west-2
  zone: us-west-2a
  storage:
    size: 100 # GB
    type: gp3
  network:
    public_ip: true
