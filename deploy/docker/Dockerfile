# Holdfast for amd64 and arm64, built from the output of ./pack.sh:
#   docker buildx build -f deploy/docker/Dockerfile --platform linux/amd64,linux/arm64 --build-arg VERSION=0.5.0 -t holdfast:0.5.0 packages
FROM --platform=$BUILDPLATFORM debian:trixie-slim AS unpacked
ARG VERSION
ARG TARGETARCH
COPY holdfast-${VERSION}-linux-*.tar.gz /packages/
RUN case "$TARGETARCH" in amd64) runtime=linux-x64 ;; *) runtime=linux-$TARGETARCH ;; esac \
  && mkdir /image \
  && tar -xzf "/packages/holdfast-$VERSION-$runtime.tar.gz" -C /image --strip-components=1 \
    --wildcards '*/holdfast' '*/LICENSE' '*/THIRD-PARTY-NOTICES'

# Definitions that were written for Redis's image need a shell and redis-cli (docs/adr/0080-the-image-is-debian-with-valkey-cli.md).
# The shell is bash, because Debian's dash would stay the first process after sh -c 'redis-server', and ignore SIGTERM.
FROM debian:trixie-slim
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates libstdc++6 openssl valkey-tools \
  && rm -rf /var/lib/apt/lists/* \
  && ln -s /usr/bin/valkey-cli /usr/local/bin/redis-cli \
  && ln -s /usr/bin/valkey-benchmark /usr/local/bin/redis-benchmark \
  && ln -s redis-server /usr/local/bin/valkey-server \
  && ln -sf bash /usr/bin/sh \
  && groupadd --gid 1654 app \
  && useradd --uid 1654 --gid app --create-home app \
  && useradd --uid 1654 --gid app --non-unique --home-dir /home/app redis \
  && install -d -o app -g app -m 1777 /data /secrets
COPY --chmod=755 <<'END' /usr/local/bin/redis-server
#!/bin/sh
exec /usr/local/bin/holdfast redis-server "$@"
END
COPY --chmod=755 <<'END' /usr/local/bin/redis-stack-server
#!/bin/sh
exec /usr/local/bin/holdfast redis-stack-server "$@"
END
COPY --chmod=755 <<'END' /usr/local/bin/docker-entrypoint.sh
#!/bin/sh
# Runs a program of the image, such as sh or redis-cli. Anything else is a command line for holdfast, which has its own "clear".
case $1 in
  -* | *.conf | clear) ;;
  *) if which -- "$1" >/dev/null; then exec "$@"; fi ;;
esac
exec /usr/local/bin/holdfast "$@"
END
COPY --from=unpacked /image/holdfast /usr/local/bin/
COPY --from=unpacked /image/LICENSE /image/THIRD-PARTY-NOTICES /licenses/

# Keys and values are stored outside the .NET heap and get up to half of the container's memory (docs/operations/memory.md).
# The heap limit is hexadecimal: 28 is 40%. Without 0x, the native executable's runtime applies it from the start.
ENV DOTNET_GCHeapHardLimitPercent=28 \
    DOTNET_RUNNING_IN_CONTAINER=true \
    HOLDFAST_MAX_MEMORY=auto \
    HOLDFAST_DATA=/data
USER 1654
WORKDIR /data
VOLUME /data
EXPOSE 6379 8000 18000
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=6s --start-period=60s CMD ["/usr/local/bin/holdfast", "health"]
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["server"]
