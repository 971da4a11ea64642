- pause: {prompt: Replace the data}
  register: first
- ansible.builtin.pause: {prompt: Really}
  register: second
- assert:
    that:
      - "[ticket, reason, first.user_input, second.user_input] == ['7', 'drill', 'yes', 'sure']"
      - "'192.0.2.1/24' | ansible.utils.ipaddr('address') == '192.0.2.1'"
      - lookup('file', '/etc/recovery/nodes') == 'db-1'
      - lookup('env', 'PYTHONPATH') == '/opt/newer'
- community.general.ini_file: {path: /var/tmp/restores.ini, section: last, option: by, value: ops}
- name: Restore
  command: /usr/local/sbin/restore-etcd
