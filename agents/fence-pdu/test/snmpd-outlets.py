"""A pass_persist program for snmpd that provides two outlets in the MIBs of APC, Eaton and Raritan PDUs."""
import sys

APC_RACK = '.1.3.6.1.4.1.318.1.1.12'
APC_CONTROL = f'{APC_RACK}.3.3.1.1'
APC_STATUS = f'{APC_RACK}.3.5.1.1'
APC_MASTER_SWITCH = '.1.3.6.1.4.1.318.1.1.4.4.2.1'
EATON = '.1.3.6.1.4.1.534.6.6.6.1.2.2.1'
EATON_G3 = '.1.3.6.1.4.1.534.6.6.7.6.6.1'
RARITAN = '.1.3.6.1.4.1.13742.6.4.1.2.1'

is_on = {1: True, 2: False}


def values():
    """Returns the current value of each OID."""
    table = {f'{APC_RACK}.1.5.0': 'AP7900', f'{APC_RACK}.1.8.0': len(is_on)}
    for outlet, on in is_on.items():
        for entry, name, state in (APC_CONTROL, 2, 4), (APC_STATUS, 2, 4), (APC_MASTER_SWITCH, 4, 3):
            table[f'{entry}.1.{outlet}'] = outlet
            table[f'{entry}.{name}.{outlet}'] = f'n{outlet}'
            table[f'{entry}.{state}.{outlet}'] = 1 if on else 2
        table[f'{APC_STATUS}.5.{outlet}'] = 2  # No command is pending.
        table[f'{EATON}.1.{outlet - 1}'] = outlet - 1
        table[f'{EATON}.3.{outlet - 1}'] = int(on)
        table[f'{EATON_G3}.2.0.{outlet}'] = int(on)
        for timer in 3, 4, 5:
            table[f'{EATON_G3}.{timer}.0.{outlet}'] = -1
        table[f'{RARITAN}.2.1.{outlet}'] = int(on)
        table[f'{RARITAN}.3.1.{outlet}'] = 7 if on else 8
    return table


def commands(outlet):
    """Maps each writable OID of an outlet to its valid values, and each value to the resulting state."""
    return {
        f'{APC_CONTROL}.4.{outlet}': {'1': True, '2': False},
        f'{APC_MASTER_SWITCH}.3.{outlet}': {'1': True, '2': False},
        f'{EATON}.3.{outlet - 1}': {'1': True, '0': False},
        f'{EATON_G3}.3.0.{outlet}': {'0': False},
        f'{EATON_G3}.4.0.{outlet}': {'0': True},
        f'{RARITAN}.2.1.{outlet}': {'1': True, '0': False},
    }


def write(oid, kind, value):
    if kind != 'integer':
        return 'wrong-type'
    for outlet in is_on:
        states = commands(outlet).get(oid)
        if states is None:
            continue
        if value not in states:
            return 'wrong-value'
        is_on[outlet] = states[value]
        return 'DONE'
    return 'no-creation'


def read(oid):
    value = values().get(oid)
    kind = 'string' if isinstance(value, str) else 'integer'
    return 'NONE' if value is None else f'{oid}\n{kind}\n{value}'


def arcs(oid):
    return [int(arc) for arc in oid.strip('.').split('.')]


def successor(oid):
    return min((each for each in values() if arcs(each) > arcs(oid)), key=arcs, default=None)


# Net-SNMP 5.9 sends an empty line after each SET.
lines = filter(None, map(str.strip, sys.stdin))
for request in lines:
    if request == 'PING':
        response = 'PONG'
    elif request == 'set':
        response = write(next(lines), *next(lines).split(maxsplit=1))
    else:
        response = read(next(lines) if request == 'get' else successor(next(lines)))
    print(response, flush=True)
