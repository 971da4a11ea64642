# The workstation for a playbook: with the usual collections, the modules that their filters need, and sshpass for ansible_password.
ARG BASE
FROM $BASE
USER root
COPY common.sh /setup/
# Compiling all collections would take longer than the rest of the build.
RUN ln -s /bin/true /usr/local/bin/py3compile && echo 'DPkg::Path "";' >/setup/apt.conf && \
    APT_CONFIG=/setup/apt.conf sh /setup/common.sh ansible python3-netaddr python3-jmespath sshpass && rm -r /setup /usr/local/bin/py3compile
