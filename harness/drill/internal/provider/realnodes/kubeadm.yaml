apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: {{json .Address}}}
nodeRegistration:
  name: {{json .Name}}
  criSocket: unix:///run/containerd/containerd.sock
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: {{json .Version}}
controlPlaneEndpoint: {{json .Endpoint}}
networking: {serviceSubnet: {{json .ServiceSubnet}}}
dns: {disabled: true}
proxy: {disabled: true}
apiServer: {extraArgs: {{json .APIServerArgs}}}
controllerManager: {extraArgs: {{json .ManagerArgs}}}
etcd:
  local:
    dataDir: {{json .DataDir}}
    serverCertSANs: {{json .EtcdNames}}
    peerCertSANs: {{json .EtcdNames}}
---
# A node has no cgroup controllers, and shares the disk and the memory of its machine.
# See kubernetes.io/docs/tasks/administer-cluster/kubelet-in-userns.
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletInUserNamespace: true}
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: [none]
failSwapOn: false
localStorageCapacityIsolation: false
evictionHard: {memory.available: "0%"}
imageGCHighThresholdPercent: 100
# There is no kube-proxy, and the drill compares the firewall.
makeIPTablesUtilChains: false
