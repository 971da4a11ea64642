- hosts: databases
  gather_facts: false
  tasks:
    - name: A module arrives through a pipe
      shell: "! grep AnsiballZ /proc/$PPID/cmdline"
    - name: It arrives as a file if the project says so
      shell: grep AnsiballZ /proc/$PPID/cmdline
      vars: {ansible_pipelining: false}
    - name: A slow sudo is awaited
      ping:
      become: true
      become_exe: sleep 13; sudo
    - debug: {msg: "{{ never_set }}"}
      ignore_errors: true

    - local_action: command firedrill host off m1
    - name: A shared connection ends with its host
      ping:
      ignore_unreachable: true
      register: while_off
    - assert: {that: while_off is unreachable}
    - local_action: command firedrill host on m1
    - wait_for_connection:

- hosts: workers
- hosts: [workers, proxies]
