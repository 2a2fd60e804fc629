name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: write
    container:
      image: debian:12
      # scripts/release creates namespaces.
      options: --init --privileged
    defaults:
      run:
        shell: bash
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates gh git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: chown -R root:root .
      - name: Check that the tag matches the version
        run: grep -F "project(holdfast VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - uses: mamba-org/setup-micromamba@v2
      - run: scripts/release
      - name: Replace the ~ in file names, which GitHub does not keep
        working-directory: build/dist
        run: |
          for file in *~*; do mv -- "$file" "${file//\~/.}"; done
          sed -i 's/~/./g' SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --notes "See CHANGELOG.md for the changes and upgrade notes." build/dist/*
        env:
          GH_TOKEN: ${{ github.token }}
