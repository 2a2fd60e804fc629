# Installs and updates protectors and instances on machines that have the packages. See docs/integrate/declarative.md.
---
- name: Give every machine its cluster files, and start new protectors
  hosts: protectors
  become: true
  any_errors_fatal: true
  vars: &shared
    holdfast_files: "{{ inventory_dir }}"
    holdfast_cluster: "{{ holdfast_files }}/cluster"
    holdfast_admin: ["--cluster", "{{ holdfast_cluster }}/admin/cluster.toml"]
    holdfast_protector_config: |
      cluster = "/etc/holdfast/cluster.toml"
      node-id = "{{ holdfast_protector }}"
      data-dir = "/var/lib/holdfast/protector"
      bootstrap = true
      metrics-listen = "{{ holdfast_metrics_listen | default('127.0.0.1:9101') }}"
  tasks:
    - name: Copy the cluster file and the protector's certificate
      ansible.builtin.copy:
        src: "{{ holdfast_cluster }}/{{ holdfast_protector }}/{{ item }}"
        dest: /etc/holdfast/
        mode: "0644"
      loop: [cluster.toml, ca.pem, "{{ holdfast_protector }}.pem"]
    - name: Copy the protector's key
      ansible.builtin.copy:
        src: "{{ holdfast_cluster }}/{{ holdfast_protector }}/{{ holdfast_protector }}.key"
        dest: /etc/holdfast/
        owner: holdfast-protector
        mode: "0600"
      diff: false
    - name: Configure a new protector
      ansible.builtin.copy:
        content: "{{ holdfast_protector_config }}"
        dest: /etc/holdfast/protector.toml
        mode: "0644"
        force: false
    - name: Start the protector
      ansible.builtin.systemd_service: {name: holdfast-protector, state: started, enabled: true}
    - name: Wait for all protectors
      ansible.builtin.command: &wait_for_protectors
        argv: "{{ ['holdfast', 'protection', 'wait'] + holdfast_admin + (groups.protectors | map('extract', hostvars, 'holdfast_protector')) }}"
      delegate_to: localhost
      become: false
      run_once: true
      changed_when: false
    - name: Import the previous client's slashing-protection data
      ansible.builtin.command:
        argv: "{{ ['holdfast', 'protection', 'import', holdfast_history] + holdfast_admin }}"
      when: holdfast_history is defined
      delegate_to: localhost
      become: false
      run_once: true
      changed_when: true

- name: Update the protectors one at a time
  hosts: protectors
  become: true
  serial: 1
  vars: *shared
  tasks:
    - name: Configure the protector
      ansible.builtin.copy:
        content: "{{ holdfast_protector_config }}"
        dest: /etc/holdfast/protector.toml
        mode: "0644"
      notify: Protector changed
  handlers:
    - name: Restart the protector
      listen: Protector changed
      ansible.builtin.systemd_service: {name: holdfast-protector, state: restarted}
    - name: Wait for all protectors
      listen: Protector changed
      ansible.builtin.command: *wait_for_protectors
      delegate_to: localhost
      become: false
      changed_when: false

- name: Install or update the instances one at a time
  hosts: instances
  become: true
  serial: 1
  vars:
    <<: *shared
    holdfast_name: "{{ holdfast_instance | default(holdfast_role) }}"
    holdfast_base_options:
      cluster: /etc/holdfast/cluster.toml
      instance: "{{ holdfast_name }}"
      data-dir: "/var/lib/holdfast/{{ holdfast_role }}"
      listen: 127.0.0.1:7770
      require-history: true
    holdfast_all_options: "{{ holdfast_base_options | combine(holdfast_options, holdfast_host_options) }}"
  tasks:
    - name: Copy the instance's certificate and key
      ansible.builtin.copy:
        src: "{{ holdfast_cluster }}/{{ holdfast_name }}/{{ holdfast_name }}.{{ item }}"
        dest: /etc/holdfast/
        owner: holdfast
        mode: "0600"
      loop: [pem, key]
      diff: false
    - name: Copy the files that the instance follows
      ansible.builtin.copy:
        src: "{{ holdfast_files }}/{{ item }}"
        dest: /etc/holdfast/
        owner: holdfast
        mode: "0600"
      loop: "{{ holdfast_followed_files | default([]) }}"
      diff: false
    - name: Copy the secrets that it reads at its start
      ansible.builtin.copy:
        src: "{{ holdfast_files }}/{{ item }}"
        dest: /etc/holdfast/
        owner: holdfast
        mode: "0600"
        directory_mode: "0700"
      loop: "{{ holdfast_secret_files | default([]) }}"
      diff: false
      register: holdfast_secrets
    - name: Configure the instance
      ansible.builtin.copy:
        content: |
          {% for name, value in holdfast_all_options | dictsort %}
          {{ name }} = {{ value | to_json(ensure_ascii=false) }}
          {% endfor %}
        dest: "/etc/holdfast/{{ holdfast_role }}.toml"
        owner: holdfast
        mode: "0600"
      diff: false
      register: holdfast_config
    - name: Start the instance, or restart it after a change
      ansible.builtin.systemd_service:
        name: "holdfast-{{ holdfast_role }}"
        state: "{{ 'restarted' if holdfast_secrets is changed or holdfast_config is changed else 'started' }}"
        enabled: true
    - name: Wait until it is ready
      ansible.builtin.uri:
        url: "http://{{ holdfast_all_options.listen | replace('0.0.0.0', '127.0.0.1') }}/readyz"
        use_proxy: false
      register: holdfast_ready
      until: holdfast_ready.status == 200
      retries: 900
      delay: 2
