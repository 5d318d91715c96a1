"""Emulates /dev/watchdog in a container. The device is a pseudo-terminal, and its expiry reboots the container.

The watchdog never fires while /etc/watchdog-broken exists.
"""
import os
import select
import subprocess
import tty

# Anywhere else, this program would reboot a real machine.
subprocess.run(["grep", "-qx", "systemd-nspawn", "/run/systemd/container"], check=True)
timer, device = os.openpty()
tty.setraw(device)
for path in ("/dev/watchdog", "/dev/watchdog0"):
    os.symlink(os.ttyname(device), path)
with open("/proc/devices") as real, open("/run/watchdog-devices", "w") as shown:
    shown.write(real.read().replace("\n", f"\n{os.major(os.fstat(device).st_rdev)} watchdog\n", 1))
subprocess.run(["mount", "--bind", "/run/watchdog-devices", "/proc/devices"], check=True)
if os.fork() != 0:
    os._exit(0)

timeout = None
while True:
    if select.select([timer], [], [], timeout)[0]:
        with open("/run/watchdog-timeout") as setting:
            timeout = None if os.read(timer, 4096).endswith(b"V") else int(setting.read())
    elif not os.path.exists("/etc/watchdog-broken"):
        os.execv("/sbin/reboot", ["reboot", "--force", "--force", "--no-sync"])
