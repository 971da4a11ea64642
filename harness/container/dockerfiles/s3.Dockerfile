# A host or the workstation of a cluster with buckets. Amazon's own installer puts aws into /usr/local/bin.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
RUN sh /setup/common.sh awscli s3cmd rclone && ln -sf /usr/bin/aws /usr/local/bin/ && rm -r /setup
