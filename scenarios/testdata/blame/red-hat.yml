# Each block fails. Those with a comment fail on any distribution.
- hosts: etcd
  become: true
  tasks:
    - {command: restorecon -R /var/lib/etcd, when: ansible_os_family == "RedHat"}
    - {block: [package_facts: {manager: rpm}], rescue: [debug: {}]}
    - {block: [package: {name: tar, use: dnf}], rescue: [debug: {}]}
    - {block: [yum_repository: {name: etcd, description: etcd, baseurl: "file:///srv/rpms"}], rescue: [debug: {}]}
    - {block: [assert: {that: "ansible_facts['os_family'] == 'RedHat'"}], rescue: [debug: {}]}
    - {block: [{fail: {}, when: ansible_distribution != "Rocky"}], rescue: [debug: {}]}
    - {block: [include_vars: "{{ ansible_os_family }}.yml"], rescue: [debug: {}]}
    - {block: [include_tasks: "{{ ansible_os_family }}.yml"], rescue: [debug: {}]}
    - {block: [{include_vars: "{{ item }}", with_first_found: ["{{ ansible_os_family }}.yml"]}], rescue: [debug: {}]}
    - {block: [debug: {msg: "{{ {'RedHat': 'etcd'}[ansible_os_family] }}"}], rescue: [debug: {}]}
    - {block: [assert: {that: [ansible_os_family == "Debian", 1 == 2]}], rescue: [debug: {}]} # a mistake
    - {block: [{fail: {}, when: 1 == 1}], when: ansible_os_family == "Debian", rescue: [debug: {}]} # a mistake
    - block:
        - yum: {name: tar}
        - command: restore-etcd
      always:
        - file: {path: /tmp/lock, state: absent}
