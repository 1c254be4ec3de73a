# npm pack --pack-destination deploy/container && docker build --tag localhost/understudy deploy/container
# The image has Node, the libraries that Node links to, and the two commands. See docs/containers.md.
ARG NODE_IMAGE=docker.io/library/node:26-slim
ARG VERSION=0.3.0

FROM ${NODE_IMAGE} AS build
ARG VERSION
COPY understudy-${VERSION}.tgz /package/
RUN npm install --global --prefix /image/usr/local --ignore-scripts --no-audit --no-fund --no-update-notifier /package/*.tgz
WORKDIR /image/usr/local
# Of LevelDB, only the binary for this platform is needed.
RUN level=lib/node_modules/understudy/node_modules/classic-level \
    && rm -r $level/deps \
    && find $level/prebuilds -mindepth 1 -maxdepth 1 ! -name "linux-$(node -p process.arch)" -exec rm -r {} +
# The first line of both commands asks env for Node.
RUN cp "$(command -v node)" bin/ \
    && for file in /usr/bin/env $(ldd bin/node | grep -o '/[^ ]*'); do install -D "$file" "/image$file" || exit; done \
    && ln -s understudyctl bin/ctl \
    && install -d -m 1777 /image/tmp \
    && install -d /image/etc /volume/understudy \
    && echo 'understudy:x:65532:65532::/var/lib/understudy:' > /image/etc/passwd \
    && echo 'understudy:x:65532:' > /image/etc/group

FROM scratch
ARG VERSION
LABEL org.opencontainers.image.version=${VERSION}
COPY --from=build /image /
# A new volume takes its owner from this folder.
COPY --from=build --chown=65532:65532 /volume/understudy /var/lib/understudy
ENV PATH=/usr/local/bin
# Node would give new objects more room, which makes a busy member larger.
ENV NODE_OPTIONS=--max-semi-space-size=16
# Otherwise each thread keeps unused memory of its own.
ENV MALLOC_ARENA_MAX=1
USER 65532:65532
WORKDIR /var/lib/understudy
VOLUME /var/lib/understudy
EXPOSE 2379 2380
# The server handles the signals itself, so it needs no init process.
ENTRYPOINT ["understudy"]
