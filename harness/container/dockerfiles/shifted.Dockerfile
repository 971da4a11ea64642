# A host for a user namespace: a copy of the host image in /host, whose owners are shifted to unprivileged IDs. /var is shifted
# in place, because it becomes a volume.
ARG BASE
FROM $BASE
USER root
COPY shift.py /
RUN mkdir -p /host/dev \
    && find / -mindepth 1 -maxdepth 1 -regextype egrep ! -regex '/(dev|host|proc|run|shift.py|sys|var)' -exec cp -at /host {} + \
    && /shift.py /host /var
