# Coordinator, volunteer and all commands in one image, built from source:
#     docker build --tag manyhands .
#     docker run --init --publish 127.0.0.1:8080:8080 --volume manyhands:/data manyhands
# Without --init, orphaned processes stay as zombies.
FROM rust:1.100-slim-bookworm AS build
RUN rustup target add wasm32-unknown-unknown wasm32-wasip1
# They fetch the sources of the program `python`.
COPY --from=node:26-bookworm-slim /usr/local /usr/local
RUN apt-get update && apt-get install --yes --no-install-recommends curl python3-pip
WORKDIR /source
COPY . .
# A new volume takes the owner of the folder that it hides, so the image has an empty one.
RUN cargo xtask build && mkdir /data
RUN target/release/manyhands program add-python --local --data /python && chmod a+r /python/python.*

FROM debian:bookworm-slim
# For servers with a certificate of a public authority.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build --chown=1000:1000 /data /data
COPY --from=build /source/target/release/manyhands /usr/local/bin/
# `program add-python` finds it there, and needs no other tool.
COPY --from=build /python/python.wasm /python/python.licenses /usr/local/share/manyhands/
USER 1000:1000
ENV MANYHANDS_DATA=/data MANYHANDS_CACHE=/data/cache
VOLUME /data
EXPOSE 8080
ENTRYPOINT ["manyhands"]
CMD ["serve", "--listen", "0.0.0.0:8080"]
