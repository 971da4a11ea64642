- hosts: databases
  become: true
  gather_facts: false
  vars_prompt:
    - {name: reason, prompt: Why}
  roles: [restore]
