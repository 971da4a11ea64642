# A host or the workstation of a cluster with the starter backup job.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
# The base image that firedrill builds has the package, so it needs no mirror.
RUN { [ ! -e /usr/share/firedrill/age.deb ] || dpkg --install /usr/share/firedrill/age.deb; } && sh /setup/common.sh age && rm -r /setup
