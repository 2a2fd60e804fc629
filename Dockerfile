# Builds the current commit of a git clone, for this machine's architecture. See docs/start/install.md.
#   docker build -t holdfast .                             the image
#   docker build --target files --output build/files .     the packages for Debian 12, and the tarball

# Any Debian 12 image whose apt works.
ARG BASE=debian:12-slim
# Any image with /bin/micromamba, which scripts/toolchain needs.
ARG MICROMAMBA=mambaorg/micromamba:2

FROM $MICROMAMBA AS micromamba

FROM $BASE AS build
RUN grep -qx VERSION_CODENAME=bookworm /etc/os-release || { echo "BASE must be an image of Debian 12" >&2; exit 1; }
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends ca-certificates git >/dev/null
COPY --from=micromamba /bin/micromamba /usr/local/bin/
WORKDIR /holdfast
# .dockerignore admits only .git.
COPY . .
RUN test -d .git || { echo "there is no .git directory: build in a git clone, not in a worktree or an archive" >&2; exit 1; } \
    && git reset --quiet --hard
ARG HOLDFAST_BUILD_JOBS
RUN scripts/package --output /packages
RUN for package in /packages/*.deb; do dpkg-deb --extract "$package" /unpacked || exit; done \
    && scripts/release --programs /unpacked/usr/bin --only tarball --output /files --image-files /image \
    && cp /packages/*.deb /files && cd /files && sha256sum -- *.deb >>SHA256SUMS

FROM scratch AS files
COPY --from=build /files /

FROM $BASE AS image
COPY --from=build /image/prepare.sh /tmp/
RUN sh -e /tmp/prepare.sh && rm /tmp/prepare.sh
COPY --from=build /image/usr /usr
LABEL org.opencontainers.image.title=Holdfast org.opencontainers.image.licenses=Apache-2.0
# No VOLUME: an anonymous volume would look like persistent storage for the slashing-protection database.
USER 10001:10001
WORKDIR /var/lib/holdfast
ENTRYPOINT ["holdfast"]
CMD ["run"]
