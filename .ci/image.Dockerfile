# The image of `make image`. The context is the directory that build-root of image.mk writes.
FROM scratch
COPY . /
ENV PATH=/usr/bin
ENTRYPOINT ["firedrill"]
