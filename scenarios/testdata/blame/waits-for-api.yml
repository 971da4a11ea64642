- hosts: etcd
  become: true
  gather_facts: false
  vars: {api_port: 6443}
  tasks:
    - command: test -d /.firedrill
    - shell: mv /etc/kubernetes/manifests/*.yaml /root/ && sleep 3 && mv /var/lib/etcd /var/lib/etcd.old
    - command: etcdutl snapshot restore /var/backups/etcd/latest.db --data-dir /var/lib/etcd --name cp-1 --initial-cluster cp-1=http://192.0.2.41:2380 --initial-advertise-peer-urls http://192.0.2.41:2380
    - shell: mv /root/*.yaml /etc/kubernetes/manifests/
    - wait_for: {port: "{{ api_port }}"}
