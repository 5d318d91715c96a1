#!/usr/bin/python
"""Runs a repeatable crm command, which has the options --json and --dry-run.

command  the words after crm
options  options without their dashes; a list repeats an option, and true gives it without a value
secrets  options that take a file, each with the content of that file
stdin    a secret for the standard input
pending  true if check mode has skipped a change on which the command may depend
advisory true if the command only compares, and its failure is a warning
"""
import json
import os
import tempfile

from ansible.module_utils.basic import AnsibleModule

CRM = "/usr/sbin/holdfast-crm"
# YAML reads an unquoted yes, no, on or off as a boolean, but these options take them as values.
BOOLEAN_WORDS = {
    "synchronous": ("no", "yes"),
    "qdevice-tls": ("off", "on"),
    "qdevice-heuristics-mode": ("off", "on"),
}


def option_words(options):
    for name, values in options.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, bool) and name in BOOLEAN_WORDS:
                yield f"--{name}={BOOLEAN_WORDS[name][value]}"
            elif value is True:
                yield f"--{name}"
            elif value is not False and value is not None:
                yield f"--{name}={value}"


def run(module):
    params = module.params
    options = {**params["options"], "json": True, "dry-run": module.check_mode}
    # /run is not stored on disk, so the secrets do not survive a crash.
    with tempfile.TemporaryDirectory(prefix="holdfast-ansible-", dir="/run") as directory:
        for name, secret in params["secrets"].items():
            if secret not in ("", None):
                options[name] = os.path.join(directory, name)
                with open(options[name], "w", encoding="utf-8") as file:
                    file.write(str(secret))
        words = [CRM, *params["command"], *option_words(options)]
        return module.run_command(words, data=params["stdin"] or "\n", expand_user_and_vars=False)


def main():
    module = AnsibleModule(
        argument_spec={
            "command": {"type": "list", "elements": "str", "required": True},
            "options": {"type": "dict", "default": {}},
            "secrets": {"type": "dict", "default": {}, "no_log": True},
            "stdin": {"type": "str", "no_log": True},
            "pending": {"type": "bool", "default": False},
            "advisory": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    if os.path.exists(CRM):
        code, out, err = run(module)
    else:
        code, out, err = 127, "", f"{CRM} does not exist; list the packages in holdfast_packages"
    try:
        report = json.loads(out)
    except ValueError:
        code, report = code or 1, {"changed": False, "differences": [], "errors": [(err or out).strip()]}
    differences, errors = report["differences"], "; ".join(report["errors"])
    if code != 0 and module.params["advisory"]:
        module.warn(f"{os.uname().nodename} was left as it is: {errors}")
        module.exit_json(changed=False, differences=differences, stderr=err)
    if code != 0 and module.check_mode and module.params["pending"] and not differences:
        if os.path.exists(CRM):
            module.warn(f"the dry run failed, possibly because check mode has skipped an earlier change: {errors}")
        module.exit_json(changed=True)
    result = {"changed": report["changed"], "differences": differences, "stderr": err}
    if code != 0:
        module.fail_json(msg=errors, rc=code, **result)
    before = {each["setting"]: each["current"] for each in differences}
    after = {each["setting"]: each["requested"] for each in differences}
    module.exit_json(diff={"before": before, "after": after}, **result)


if __name__ == "__main__":
    main()
