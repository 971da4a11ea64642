# A host or the workstation of a cluster with the starter backup job.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
RUN sh /setup/common.sh age && rm -r /setup
