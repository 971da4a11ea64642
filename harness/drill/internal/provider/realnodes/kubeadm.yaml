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
apiServer: {extraArgs: {{json .APIServerArgs}}, certSANs: {{json .APIServerNames}}}
controllerManager: {extraArgs: {{json .ManagerArgs}}}
etcd:
  local:
    imageTag: {{json .EtcdTag}}
    dataDir: {{json .DataDir}}
    serverCertSANs: {{json .EtcdNames}}
    peerCertSANs: {{json .EtcdNames}}
