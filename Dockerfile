# One license server, with its configuration at /etc/lic/config.yaml. See docs/run/install.md.
FROM node:26-bookworm AS build
WORKDIR /src
COPY . .
RUN npm run binary -- /release

FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends libatomic1 && rm -rf /var/lib/apt/lists/*
COPY --from=build /release/lic /usr/bin/lic
COPY --from=build /release/LICENSE /release/THIRD-PARTY-LICENSES /usr/share/doc/lic/
RUN useradd --uid 7411 --user-group --home-dir /var/lib/lic --shell /usr/sbin/nologin lic \
  && install -d -o lic -g lic -m 0700 /etc/lic /var/lib/lic
USER 7411:7411
VOLUME /var/lib/lic
EXPOSE 7411
ENTRYPOINT ["lic"]
CMD ["serve", "-c", "/etc/lic/config.yaml"]
