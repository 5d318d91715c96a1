# Each task runs twice. It must report a change the first time, and none the second time.
- hosts: localhost
  gather_facts: false
  tasks:
    - name: create a resource
      community.general.pacemaker_resource: &task1
        name: played
        state: present
        resource_type:
          { resource_standard: ocf, resource_provider: heartbeat, resource_name: Dummy }
    - name: create a resource again
      community.general.pacemaker_resource: *task1
    - name: disable the resource
      community.general.pacemaker_resource: &task2
        name: played
        state: disabled
    - name: disable the resource again
      community.general.pacemaker_resource: *task2
    - name: enable the resource
      community.general.pacemaker_resource: &task3
        name: played
        state: enabled
    - name: enable the resource again
      community.general.pacemaker_resource: *task3
    - name: delete the resource
      community.general.pacemaker_resource: &task4
        name: played
        state: absent
    - name: delete the resource again
      community.general.pacemaker_resource: *task4
    - name: create a fence device
      community.general.pacemaker_stonith: &task5
        name: played-fence
        state: present
        stonith_type: fence_dummy
        stonith_options: [pcmk_host_list=n1]
    - name: create a fence device again
      community.general.pacemaker_stonith: *task5
    - name: delete the fence device
      community.general.pacemaker_stonith: &task6
        name: played-fence
        state: absent
    - name: delete the fence device again
      community.general.pacemaker_stonith: *task6
    - name: enter maintenance mode
      community.general.pacemaker_cluster: &task7
        state: maintenance
    - name: enter maintenance mode again
      community.general.pacemaker_cluster: *task7
