# An image with Debian's etcd 3.4, and without etcdctl.
ARG BASE
FROM $BASE AS packages
WORKDIR /tmp
RUN apt-get update -q && apt-get download -q etcd-server libc6 \
    && for package in *.deb; do dpkg-deb --extract "$package" /image; done

FROM scratch
COPY --from=packages /image /
