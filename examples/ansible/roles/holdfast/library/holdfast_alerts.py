#!/usr/bin/python
"""Creates or replaces alerts. `alerts` maps each ID to the words that follow it in `crm configure alert`."""
import tempfile
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule


def configure(module, *lines):
    script = "\n".join(["configure", *lines])
    code, out, err = module.run_command(["/usr/sbin/holdfast-crm", "-f", "-"], data=script)
    if code != 0:
        module.fail_json(msg=(err or out).strip(), rc=code)


def main():
    module = AnsibleModule(
        argument_spec={"alerts": {"type": "dict", "required": True, "no_log": True}},
        supports_check_mode=True,
    )
    lines = []
    for name, text in module.params["alerts"].items():
        if not isinstance(text, str):
            module.fail_json(msg=f"holdfast_alerts: {name} must be a text, such as: alert_smtp to ops@example.com")
        lines.append(f"alert {name} {' '.join(text.splitlines())}\n")
    with tempfile.TemporaryDirectory(prefix="holdfast-ansible-", dir="/run") as directory:
        wanted, before, after = (Path(directory, name) for name in ("holdfast_alerts", "before", "after"))
        wanted.write_text("".join(lines), encoding="utf-8")
        # save writes the canonical form with unmasked passwords, and refresh discards the draft.
        configure(module, f"save {before}", f"load update {wanted}", f"save {after}", "refresh")
        changed = before.read_bytes() != after.read_bytes()
        if changed and not module.check_mode:
            configure(module, f"load update {wanted}", "commit")
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
