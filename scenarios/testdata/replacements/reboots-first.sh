#!/bin/bash
# Stops the survivor to protect its data, and then reboots the new machines, whose etcd is enabled.
ssh m1 sudo systemctl stop etcd
ssh m2 sudo reboot
ssh m3 sudo reboot
for _ in {1..40}; do
    etcdctl --endpoints m2:2379 put ready yes && break
    sleep 1
done
ssh m1 sudo systemctl start --no-block etcd
