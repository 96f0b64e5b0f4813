# A node of GossipCluster, and the command `gossip` beside it. From the top of the source tree:
#
#   docker build -f docker/Dockerfile -t gossip-cluster:0.7.0 . &&
#       docker run --rm -v n1:/data --entrypoint gossip gossip-cluster:0.7.0 secret --file /data/cluster-secret &&
#       docker run -e GOSSIPCLUSTER__NAME=n1 -e GOSSIPCLUSTER__CLUSTER_SECRET_FILE=/data/cluster-secret -e GOSSIPCLUSTER__HTTP_PLAIN=on \
#       -v n1:/data -p 127.0.0.1:8098:8098 gossip-cluster:0.7.0
#
# The build needs BuildKit, which is the default from Docker 23 on. With Docker 20.10, set DOCKER_BUILDKIT=1.
#
# Every setting is an environment variable: docs/reference/configuration.md. Give it time to stop: docker stop -t 60.
#
# Base images are named by tag and digest. When a new version fixes a fault, change both; this prints the digest:
#
#   docker buildx imagetools inspect mcr.microsoft.com/dotnet/aspnet:11.0.1-resolute-chiseled

FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:11.0.101-resolute@sha256:d50f6bd1a60bcc7a16eb0ea542e5663a7ddba5308a35f106c53e5c4465873831 AS build
ARG TARGETARCH
WORKDIR /source

# Restore packages first, so that this layer is cached while only code changes.
COPY .editorconfig global.json Directory.Build.props Directory.Packages.props ./
COPY src/GossipCluster.Core/GossipCluster.Core.csproj src/GossipCluster.Core/packages.lock.json src/GossipCluster.Core/
COPY src/GossipCluster.Json/GossipCluster.Json.csproj src/GossipCluster.Json/packages.lock.json src/GossipCluster.Json/
COPY src/GossipCluster.Documents/GossipCluster.Documents.csproj src/GossipCluster.Documents/packages.lock.json src/GossipCluster.Documents/
COPY src/GossipCluster.Redis/GossipCluster.Redis.csproj src/GossipCluster.Redis/packages.lock.json src/GossipCluster.Redis/
COPY src/GossipCluster.Actors/GossipCluster.Actors.csproj src/GossipCluster.Actors/packages.lock.json src/GossipCluster.Actors/
COPY src/GossipCluster.Client/GossipCluster.Client.csproj src/GossipCluster.Client/packages.lock.json src/GossipCluster.Client/
COPY src/GossipCluster.Commands/GossipCluster.Commands.csproj src/GossipCluster.Commands/packages.lock.json src/GossipCluster.Commands/
COPY src/GossipCluster.Server/GossipCluster.Server.csproj src/GossipCluster.Server/packages.lock.json src/GossipCluster.Server/
COPY src/GossipCluster.Embedded/GossipCluster.Embedded.csproj src/GossipCluster.Embedded/packages.lock.json src/GossipCluster.Embedded/
COPY src/GossipCluster.Node/GossipCluster.Node.csproj src/GossipCluster.Node/packages.lock.json src/GossipCluster.Node/
COPY src/GossipCluster.Cli/GossipCluster.Cli.csproj src/GossipCluster.Cli/packages.lock.json src/GossipCluster.Cli/

# The locked restore checks the hash of every package. The second one only adds what the platform needs.
RUN dotnet restore src/GossipCluster.Cli --locked-mode \
    && dotnet restore src/GossipCluster.Node -a $TARGETARCH && dotnet restore src/GossipCluster.Cli -a $TARGETARCH

COPY hocon hocon
COPY src src
RUN dotnet publish src/GossipCluster.Node -c Release -a $TARGETARCH --no-restore -o /app \
    && dotnet publish src/GossipCluster.Cli -c Release -a $TARGETARCH --no-restore -o /app

# The other files of the image, which has no shell to create them. Like /tmp, the volume is open to whichever user runs the container.
FROM build AS system
ADD https://github.com/krallin/tini/releases/download/v0.19.0/tini-static-amd64 /tini-amd64
ADD https://github.com/krallin/tini/releases/download/v0.19.0/tini-static-arm64 /tini-arm64
ARG TARGETARCH
RUN echo "c5b0666b4cb676901f90dfcb37106783c5fe2077b04590973b885950611b30ee  /tini-amd64" | sha256sum --check \
    && echo "eae1d3aa50c48fb23b8cbdf4e369d0910dfc538566bfd09df89a774aa84a48b9  /tini-arm64" | sha256sum --check \
    && install -D -m 755 /tini-$TARGETARCH /system/usr/bin/tini
RUN install -d -m 1777 -o 1654 -g 1654 /system/data

# A chiseled image has only the runtime: no shell, no package manager, no user but "app". It uses glibc, like the machines that run the tests, so SQLite's library is the same.
# It has no ICU and no time zones. The node needs neither: cultures are invariant, times are UTC.
FROM mcr.microsoft.com/dotnet/aspnet:11.0.1-resolute-chiseled@sha256:a6fc620aae47a926d932f1e076c5f0e97028e39ae3619ddffb8bdc7570b163d4
LABEL org.opencontainers.image.title="GossipCluster" \
      org.opencontainers.image.version="0.7.0" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.description="A leaderless, always-writable, self-healing store of conflict-free replicated data types"
WORKDIR /app
COPY --from=system /system /
COPY --from=build /app /app

# The image's user "app", as a number, because Kubernetes' runAsNonRoot can check only numbers.
USER 1654:1654

# The node listens on all addresses of the container, IPv4 and IPv6; the command gossip asks this node.
# Garbage is collected after every 32 MiB.
ENV PATH=/app:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    ASPNETCORE_HTTP_PORTS= \
    DOTNET_GCgen0size=0x2000000 \
    SQLITE_TMPDIR=/data \
    GOSSIPCLUSTER__DATA=/data \
    GOSSIPCLUSTER__HTTP=http://[::]:8098 \
    GOSSIPCLUSTER__REMOTE_BIND=[::] \
    GOSSIPCLUSTER_NODE=http://127.0.0.1:8098

VOLUME /data

# HTTP, other nodes, and Redis clients if GOSSIPCLUSTER__REDIS is 0.0.0.0:6379.
EXPOSE 8098 4053 6379

# Each check starts a process, so it runs only twice a minute.
HEALTHCHECK --interval=30s --timeout=10s --start-period=2m --retries=3 CMD ["/app/GossipCluster.Node", "--health"]

# The kernel drops the signals that PID 1 does not handle, so as PID 1 the node could miss an early SIGTERM, or hang in a crash.
# tini passes SIGTERM on. The node then finishes its requests, hands off, and exits with 0.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/bin/tini", "-s", "--", "/app/GossipCluster.Node"]
