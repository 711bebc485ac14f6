# Builds the image from source. README.md shows how to start a playground from it.
#
#     docker build -t holdfast .
#
# packaging/container/Containerfile builds an image from release files. A test keeps their last stages equal.
# Debian 13 has RocksDB 9.10. With the 7.8 of Debian 12, a slow sync during a flush can cause an election.
ARG BASE=docker.io/library/debian:13-slim

FROM $BASE AS unpacked
WORKDIR /sources
COPY . .
RUN ./dev release tarball && mkdir -p /unpacked/holdfast && \
    tar -C /unpacked/holdfast --strip-components=1 -xf build/release/holdfast-*.tar.gz

FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates && rm -rf /var/lib/apt/lists/*
# Fixed ids keep the ownership of files on volumes stable.
RUN groupadd --system --gid 7070 holdfast && \
    useradd --system --uid 7070 --gid 7070 --home-dir /var/lib/holdfast --create-home holdfast
COPY --from=unpacked /unpacked/holdfast/ /usr/local/
USER 7070:7070
ENV HOLDFAST_DATA=/var/lib/holdfast/data HOLDFAST_CLIENT_ADDRESS=0.0.0.0:7070 HOLDFAST_GATEWAY_ADDRESS=0.0.0.0:7060
VOLUME /var/lib/holdfast
EXPOSE 7060 7070 7071
CMD ["holdfastd"]
