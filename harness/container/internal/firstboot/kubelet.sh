# kubelet.sh follows firstboot.sh on a host whose etcd is a static Pod. It installs the units that switch the
# agent's kubelet on and off. They restart as those of the Kubernetes and containerd packages do.
add_unit() {
    cat >"/usr/lib/systemd/system/$1.service" <<UNIT
[Unit]
Description=$2
Before=ssh.service
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStart=/.firedrill/firedrill agent $1
SyslogIdentifier=$1
Restart=always
RestartSec=$3

[Install]
WantedBy=multi-user.target
UNIT
    mkdir -p /etc/systemd/system/multi-user.target.wants
    ln -sf "/usr/lib/systemd/system/$1.service" /etc/systemd/system/multi-user.target.wants
}
add_unit kubelet "kubelet: The Kubernetes Node Agent" 10
add_unit containerd "containerd container runtime" 5

ln -sf /usr/bin/crictl /usr/local/bin

# A node without etcd's tools finds them in the unpacked image.
unpacked=/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs/usr/local/bin
mkdir -p $unpacked
for tool in etcdctl etcdutl; do
    if [ -e /.firedrill/bin/$tool ]; then
        printf '%s\n' '#!/bin/sh' "exec /.firedrill/bin/$tool \"\$@\"" >$unpacked/$tool
        chmod 755 $unpacked/$tool
    fi
done
