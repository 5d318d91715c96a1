"""Usage: pyghmi-bmc.py DIRECTORY PORT [BMC_KEY]

Runs pyghmi's BMC for the machine in DIRECTORY (see switch.sh). Unlike ipmi_sim, it supports only cipher suite 3,
and does not respond to an unknown user or a wrong password.
"""
import subprocess
import sys
from pathlib import Path

from pyghmi.ipmi.bmc import Bmc

directory, port, *key = sys.argv[1:]


def switch(command):
    return subprocess.call([Path(__file__).with_name('switch.sh'), directory, command])


class SwitchedBmc(Bmc):
    def get_power_state(self):
        return 'on' if switch('status') == 0 else 'off'

    def power_off(self):
        switch('off')

    def power_on(self):
        switch('on')


bmc = SwitchedBmc({'admin': 'secret'}, port=int(port), address='127.0.0.1')
if key:
    bmc.set_kg(*key)
bmc.listen()
