name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command: [.ci/run, scripts/test slow, HOLDFAST_PRESET=tsan scripts/test threads]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # Some tests create namespaces.
      options: --init --privileged
    steps:
      # Without git, the checkout would be an archive.
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git npm
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: chown -R root:root .
      - uses: mamba-org/setup-micromamba@v2
      - run: ${{ matrix.command }}
