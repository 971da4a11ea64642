# A copy of Debian's Ansible stands for a newer one.
ARG BASE
FROM $BASE
RUN mkdir /opt/newer && cp -a /usr/lib/python3/dist-packages/ansible /opt/newer && \
    printf '%s\n' '#!/bin/sh' 'PYTHONPATH=/opt/newer exec "/usr/bin/${0##*/}" "$@"' >/usr/local/bin/ansible && \
    chmod 755 /usr/local/bin/ansible && ln -s ansible /usr/local/bin/ansible-playbook
