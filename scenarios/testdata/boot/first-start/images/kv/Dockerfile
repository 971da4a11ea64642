# Debian's etcd 3.4, behind an entrypoint.
ARG BASE
FROM $BASE AS packages
WORKDIR /tmp
RUN apt-get update -q && apt-get download -q busybox-static etcd-client etcd-server libc6 \
    && for package in *.deb; do dpkg-deb --extract "$package" /image; done \
    && mkdir -p /image/opt/vendor && mv /image/usr/bin /image/opt/vendor/bin && rm -r /image/usr \
    && ln -s busybox /image/bin/sh && echo vendor:x:1001:0::/: >/image/etc/passwd

FROM scratch
COPY --from=packages /image /
COPY start /
ENV PATH=/opt/vendor/bin:/bin
ENTRYPOINT ["/bin/sh", "/start"]
