# One validator client with its own protector and one volume. Keys are imported through the Keymanager API.
# The service name, labels and variables are those that eth-docker expects. See docs/start/containers.md.
services:
  validator:
    image: ${HOLDFAST_IMAGE:-holdfast:latest}
    restart: unless-stopped
    stop_grace_period: 90s
    user: "10001:10001"
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    mem_limit: ${HOLDFAST_MEMORY:-1g}
    volumes:
      - holdfast-data:/var/lib/holdfast
    environment:
      HOLDFAST_BEACON_NODES: ${CL_NODE:?set CL_NODE to the URLs of your beacon nodes}
      HOLDFAST_FEE_RECIPIENT: ${FEE_RECIPIENT:?set FEE_RECIPIENT to the address that receives the fees}
      HOLDFAST_LISTEN: 0.0.0.0:8009
      HOLDFAST_KEYMANAGER_LISTEN: 0.0.0.0:${KEY_API_PORT:-7500}
      HOLDFAST_GRAFFITI: "${GRAFFITI:- }"  # a blank, because podman-compose 1.0 does not support empty defaults
      HOLDFAST_LOG_LEVEL: ${LOG_LEVEL:-info}
      HOLDFAST_LOG_FORMAT: ${LOG_FORMAT:-text}
      DEFAULT_GRAFFITI: ${DEFAULT_GRAFFITI:-false}
      ENABLE_DIST_ATTESTATION_AGGR: ${ENABLE_DIST_ATTESTATION_AGGR:-false}
      MEV_BOOST: ${MEV_BOOST:-false}
      MEV_BUILD_FACTOR: ${MEV_BUILD_FACTOR:-90}
      VC_EXTRAS: "${VC_EXTRAS:- }"
    # Translates the variables whose values differ from Holdfast's. Flags in VC_EXTRAS override all variables.
    entrypoint:
      - sh
      - -fc
      - |
        if [ "$$DEFAULT_GRAFFITI" = true ] || [ "$$HOLDFAST_GRAFFITI" = " " ]; then unset HOLDFAST_GRAFFITI; fi
        if [ "$$ENABLE_DIST_ATTESTATION_AGGR" = true ]; then
          echo "ENABLE_DIST_ATTESTATION_AGGR: this service does not run behind Charon; see docs/integrate/charon.md" >&2
          exit 2
        fi
        # In eth-docker, the factor 0 means "no builder".
        if [ "$$MEV_BOOST" = true ] && [ "$$MEV_BUILD_FACTOR" != 0 ]; then
          export HOLDFAST_BUILDER=true HOLDFAST_BUILDER_BOOST_FACTOR="$$MEV_BUILD_FACTOR"
          # In eth-docker, 100 means "always use the builder".
          if [ "$$MEV_BUILD_FACTOR" = 100 ]; then HOLDFAST_BUILDER_BOOST_FACTOR=18446744073709551615; fi
        fi
        exec holdfast run $$VC_EXTRAS
    healthcheck:
      test: >-
        bash -c 'exec 3<>/dev/tcp/127.0.0.1/8009 && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3 | grep " 200 "'
      interval: 10s
      timeout: 5s
      start_period: 10m
    labels:
      - metrics.scrape=true
      - metrics.path=/metrics
      - metrics.port=8009
      - metrics.instance=validator
      - metrics.network=${NETWORK:-unknown}
      - logs.collect=true

volumes:
  holdfast-data:
