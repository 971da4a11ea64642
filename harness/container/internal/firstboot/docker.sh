# docker.sh follows firstboot.sh on a host with Docker.
: "${name_server:?}" "${has_pods:?}"
mkdir -p /etc/docker /usr/lib/systemd/system/docker.service.d

# Docker's usual networks may overlap with the hosts' addresses. Without "dns", containers would ask a public name server.
[ -s /etc/docker/daemon.json ] || echo '{}' >/etc/docker/daemon.json
settings=$(jq --arg dns "$name_server" '{dns: [$dns], "default-address-pools": [{base: "100.126.0.0/16", size: 24}]} +
    with_entries(select(.key | IN("live-restore", "bip", "default-address-pools", "iptables", "icc", "userland-proxy")))' /etc/docker/daemon.json)
echo "$settings" >/etc/docker/daemon.json

cat >/usr/lib/firedrill-before-dockerd <<END
#!/bin/sh -e
# A dockerd that has to turn this on also drops all forwarded packets (setupIPForwarding in libnetwork's drivers/bridge).
echo 1 >/proc/sys/net/ipv4/ip_forward
# An address on lo would come first in the output of "ip address", where scripts look for the host's own.
ip route replace local $name_server/32 dev lo

# A disk that can fail cannot carry an overlay. It keeps only the volumes.
mkdir -p /var/lib/docker/volumes /var/cache/docker/volumes
case \$(stat --file-system --format=%T /var/lib/docker) in fuse*)
    mount --bind /var/lib/docker/volumes /var/cache/docker/volumes
    mount --rbind /var/cache/docker /var/lib/docker
esac
END
chmod 755 /usr/lib/firedrill-before-dockerd

# dockerd starts a containerd of its own, unless a real node's runs. With cgroupfs a container starts without calls to systemd.
cat >/usr/lib/systemd/system/docker.service.d/drill.conf <<END
[Service]
ExecStartPre=/usr/lib/firedrill-before-dockerd
ExecStart=
ExecStart=/usr/sbin/dockerd -H fd:// --mtu 1450 --log-level warn --exec-opt native.cgroupdriver=cgroupfs
END
[ "$has_pods" = true ] || enable_stand_in containerd.service
usermod --append --groups docker -- "${login:?}"

# Units name the path at which Compose's own instructions install it. "install" puts the script "observe" there.
[ -e /usr/local/bin/docker-compose ] || ln -s /usr/bin/docker-compose /usr/local/bin
