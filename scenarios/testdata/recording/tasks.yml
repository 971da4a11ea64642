# The usual kinds of task. None waits for etcd, because that would hide the cost of the recording.
- hosts: etcd
  become: true
  gather_facts: false
  tasks:
    - set_fact: {work: /var/tmp/work}
    - stat: {path: /var/backups/etcd/latest.db}
      register: backup
    - assert: {that: backup.stat.exists}
    - file: {path: "{{ work }}", state: directory}
    - copy: {src: /etc/hostname, dest: "{{ work }}/from"}
    - lineinfile: {path: "{{ work }}/from", line: restored}
    - command: touch {{ work }}/missing
      when: not backup.stat.exists
    - systemd: {name: etcd, state: stopped}
      when: not backup.stat.exists
    - systemd: {name: etcd, state: started}
    - shell: . /etc/default/etcd && etcdctl --endpoints "$ETCD_ADVERTISE_CLIENT_URLS" member list
      register: members
    - debug: {var: members.stdout_lines}
    - name: Clean up
      command: rm -r {{ work }}
