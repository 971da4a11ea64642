# The hosts of a cluster with system.patroni. Patroni creates the database, and the drill starts Patroni.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
RUN mkdir -p /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/firedrill.conf \
    && sh /setup/common.sh postgresql patroni python3-etcd && systemctl disable patroni postgresql
# Debian has only one version, so any other comes from PyPI.
ARG VERSION
RUN [ "$(patroni --version)" = "patroni $VERSION" ] || { sh /setup/common.sh python3-pip \
    && pip install --no-cache-dir --break-system-packages "patroni[etcd3]==$VERSION" \
    && mv /usr/local/bin/patroni /usr/local/bin/patronictl /usr/bin; } && rm -r /setup
