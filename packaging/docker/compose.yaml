# Three servers with a sample license, for a trial. In production each server has a machine of its own,
# and --new is passed only at its first start. See docs/run/install.md.
x-server: &server
  build: ../..
  depends_on:
    setup: { condition: service_completed_successfully }
  environment:
    LIC_SERVERS: tls://primary:7411,tls://secondary-1:7421,tls://secondary-2:7431
    LIC_VENDOR_KEY: /etc/lic/vendor/vendor.pub
  restart: unless-stopped
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

services:
  setup:
    build: ../..
    entrypoint: [sh, /setup/setup.sh]
    volumes: ['config:/etc/lic', '.:/setup:ro,z']
  primary:
    <<: *server
    command: [serve, -c, /etc/lic/primary/config.yaml, --new]
    volumes: ['config:/etc/lic', 'primary:/var/lib/lic']
    ports: ['127.0.0.1:7411:7411']
  secondary-1:
    <<: *server
    command: [serve, -c, /etc/lic/secondary-1/config.yaml, --new]
    volumes: ['config:/etc/lic', 'secondary-1:/var/lib/lic']
    ports: ['127.0.0.1:7421:7421']
  secondary-2:
    <<: *server
    command: [serve, -c, /etc/lic/secondary-2/config.yaml, --new]
    volumes: ['config:/etc/lic', 'secondary-2:/var/lib/lic']
    ports: ['127.0.0.1:7431:7431']

volumes:
  config:
  primary:
  secondary-1:
  secondary-2:
