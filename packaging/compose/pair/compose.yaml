# A primary, a secondary and three protectors, of which two must approve.
# Create ./cluster and ./pairing first: see docs/integrate/container-pairs.md.
x-container: &container
  image: ${HOLDFAST_IMAGE:-holdfast:latest}
  user: "10001:10001"
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-daemon: &daemon
  <<: *container
  restart: unless-stopped
  stop_grace_period: 90s  # an instance hands over before it stops
  mem_limit: ${HOLDFAST_MEMORY:-1g}
  environment:
    HOLDFAST_RUN: /var/lib/holdfast  # for the control socket
  healthcheck:
    test: >-
      bash -c 'exec 3<>/dev/tcp/127.0.0.1/7770 && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3 | grep " 200 "'
    interval: 5s
    timeout: 5s
    start_period: 20m  # a protector that lost its volume rejoins for up to two epochs

x-protector: &protector
  <<: *daemon
  entrypoint:
    - holdfast-protector
    - --bootstrap
    - --cluster=/etc/holdfast/cluster.toml
    - --data-dir=/var/lib/holdfast/protector
    - --metrics-listen=0.0.0.0:7770
    - --log-level=${LOG_LEVEL:-info}
    - --log-format=${LOG_FORMAT:-text}

# The two instances share these options. Add further ones here.
x-instance: &instance
  <<: *daemon
  command:
    - --cluster=/etc/holdfast/cluster.toml
    - --data-dir=/var/lib/holdfast
    - --pairing-secret-file=/etc/holdfast-pairing/pairing-secret
    - --require-history
    - --on-slashing=halt-all
    - --beacon-nodes=${CL_NODE:?set CL_NODE to the URLs of your beacon nodes}
    - --fee-recipient=${FEE_RECIPIENT:?set FEE_RECIPIENT to the address that receives the fees}
    - --builder=${MEV_BOOST:-false}
    - --earnings-days=400
    - --listen=0.0.0.0:7770
    - --control-listen=0.0.0.0:7772
    - --keymanager-listen=0.0.0.0:7500
    - --ready-without-keys
    - --log-level=${LOG_LEVEL:-info}
    - --log-format=${LOG_FORMAT:-text}

services:
  p1:
    <<: *protector
    command: [--node-id=p1]
    volumes: ["./cluster/p1:/etc/holdfast:ro,z", "p1:/var/lib/holdfast"]
  p2:
    <<: *protector
    command: [--node-id=p2]
    volumes: ["./cluster/p2:/etc/holdfast:ro,z", "p2:/var/lib/holdfast"]
  p3:
    <<: *protector
    command: [--node-id=p3]
    volumes: ["./cluster/p3:/etc/holdfast:ro,z", "p3:/var/lib/holdfast"]

  primary:
    <<: *instance
    entrypoint: [holdfast-primary, --expect-secondary=yes]
    volumes: ["./cluster/primary:/etc/holdfast:ro,z", "./pairing:/etc/holdfast-pairing:ro,z", "primary:/var/lib/holdfast"]
    ports: ["127.0.0.1:7770:7770", "127.0.0.1:7500:7500"]
  secondary:
    <<: *instance
    # It is upgraded first, so the versions differ for a while.
    entrypoint:
      - holdfast-secondary
      - --primary=https://primary:7772
      - --accept-drift=version
    volumes: ["./cluster/secondary:/etc/holdfast:ro,z", "./pairing:/etc/holdfast-pairing:ro,z", "secondary:/var/lib/holdfast"]
    ports: ["127.0.0.1:7771:7770", "127.0.0.1:7501:7500"]

  # Operator commands: docker compose run --rm admin protection status
  admin:
    <<: *container
    profiles: [tools]
    command: [protection, status]
    volumes: ["./cluster/admin:/etc/holdfast:ro,z"]

volumes:
  p1:
  p2:
  p3:
  primary:
  secondary:
