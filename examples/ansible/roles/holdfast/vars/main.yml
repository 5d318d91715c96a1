# /run is not stored on disk, so the secrets do not survive an interrupted run for longer than the next boot.
holdfast_secrets: /run/holdfast-ansible
# A replacement inherits the fence device of the node that it replaces.
holdfast_is_replacement: "{{ 'replace' in holdfast_options }}"
holdfast_arguments: >-
  {%- set words = ['--node=' ~ holdfast_node_name] -%}
  {%- for name, values in holdfast_options.items() if not (holdfast_is_replacement and name is match('fence')) -%}
    {%- for value in [values] | flatten -%}
      {%- set _ = words.append('--' ~ name ~ '=' ~ value) -%}
    {%- endfor -%}
  {%- endfor -%}
  {%- if holdfast_fence_password | string | length > 0 and not holdfast_is_replacement -%}
    {%- set _ = words.append('--password-file=' ~ holdfast_secrets ~ '/password') -%}
  {%- endif -%}
  {{ words }}
