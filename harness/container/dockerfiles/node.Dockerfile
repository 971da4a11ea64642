# A real node: a host with containerd.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
RUN sh /setup/common.sh containerd runc containernetworking-plugins && rm -r /setup
