#!/usr/bin/python3 -IS
# Starts agents for holdfastd and collects their output. A fork copies the parent's page tables, which stalls all
# threads of the daemon for several milliseconds; posix_spawn in this small process copies nothing.
#
# Frames are read from stdin and written to stdout. Each has a length, a type letter, a run number and a body.
# Numbers are 32-bit big-endian, and the fields of a request are separated by NUL.
#
# Requests:
#   S  Start an agent: working directory, UID and GID (or empty), number of arguments, program and arguments,
#      environment.
#   P  Query the PID.
#
# Responses:
#   E  The agent has exited: wait status, errno if it could not be started, truncation flag (one byte), length of
#      stdout, stdout, stderr.
#   P  The PID, or 0 if the agent has exited.
#
# The `signal` module is avoided because its imports would double the memory use.
import _signal
import os
import select
import time
from os import posix_spawn  # Requires Python 3.8. If the import fails, holdfastd starts agents itself.

OUTPUT_MAX = 10 * 1024 * 1024
# How long to keep reading after an agent has exited. Processes that inherited its pipes are not waited for.
PIPES_SECONDS = 0.05
READ_BYTES = 65536
FAILED = 127
SHELL = b'/bin/sh'
ENOEXEC = 8
# Python ignores these signals. Agents must get the default disposition.
IGNORED_SIGNALS = [_signal.SIGPIPE, _signal.SIGXFSZ]

daemon = os.getppid()
null = os.open('/dev/null', os.O_RDONLY)
requests = bytearray()
poll = select.poll()
runs = {}
run_of_process = {}
of_pipe = {}


class Run:
    def __init__(self, number):
        self.number = number
        self.pid = 0
        self.status = None
        self.texts = (bytearray(), bytearray())
        self.is_dropped = False
        self.pipes = []
        self.pipes_until = 0


def number_bytes(number):
    return number.to_bytes(4, 'big')


def respond(*parts):
    frame = b''.join(parts)
    frame = number_bytes(len(frame)) + frame
    while frame:
        try:
            frame = frame[os.write(1, frame):]
        except OSError:
            return


def finish(run, errno=0):
    for pipe in list(run.pipes):
        close_pipe(run, pipe)
    runs.pop(run.number, None)
    output, errors = run.texts
    numbers = [run.number, run.status or 0, errno]
    respond(b'E', *map(number_bytes, numbers), bytes([run.is_dropped]), number_bytes(len(output)), output, errors)


def finish_if_over(run):
    if run.status is not None and not run.pipes:
        finish(run)


def close_pipe(run, pipe):
    poll.unregister(pipe)
    run.pipes.remove(pipe)
    del of_pipe[pipe]
    os.close(pipe)


def start(number, directory, user, group, count, *words):
    # The daemon has exited, and its successor may already be running.
    if os.getppid() != daemon:
        return
    run = Run(number)
    program, variables = words[:int(count)], words[int(count):]
    # Python rejects variables with an empty name.
    environment = dict(word.split(b'=', 1) for word in variables if not word.startswith(b'='))
    ends = []
    try:
        for text in run.texts:
            pipe, end = os.pipe()
            ends.append(end)
            run.pipes.append(pipe)
            of_pipe[pipe] = run, text
            poll.register(pipe, select.POLLIN)
        enter(directory)
        files = [null, *ends]
        run.pid = spawn_as(user, group, program, environment, files) if user else spawn(program, environment, files)
    except OSError as error:
        finish(run, error.errno)
    else:
        runs[number] = run_of_process[run.pid] = run
    finally:
        for end in ends:
            os.close(end)


def enter(directory):
    try:
        os.chdir(directory)
    except OSError:
        os.chdir('/')


# A script without a "#!" line is run by the shell, as with execvp, which Node.js uses.
def execute(call, program, environment, **options):
    try:
        return call(program[0], program, environment, **options)
    except OSError as error:
        if error.errno != ENOEXEC:
            raise
    return call(SHELL, [SHELL, *program], environment, **options)


def spawn(program, environment, files):
    actions = [(os.POSIX_SPAWN_DUP2, file, index) for index, file in enumerate(files)]
    options = {'file_actions': actions, 'setpgroup': 0, 'setsigdef': IGNORED_SIGNALS}
    return execute(posix_spawn, program, environment, **options)


# posix_spawn cannot change the user. Few runs need this slower path.
def spawn_as(user, group, program, environment, files):
    errors, errors_end = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            os.setpgid(0, 0)
            for index, file in enumerate(files):
                os.dup2(file, index)
            for signal in IGNORED_SIGNALS:
                _signal.signal(signal, _signal.SIG_DFL)
            os.setgroups([int(group)])
            os.setgid(int(group))
            os.setuid(int(user))
            execute(os.execve, program, environment)
        except OSError as error:
            os.write(errors_end, number_bytes(error.errno))
        finally:
            os._exit(FAILED)
    os.close(errors_end)
    errno = os.read(errors, 4)
    os.close(errors)
    if errno:
        os.waitpid(pid, 0)
        raise OSError(int.from_bytes(errno, 'big'), 'not started')
    return pid


# Returns False if the daemon has exited.
def read_requests():
    received = os.read(0, READ_BYTES)
    requests.extend(received)
    while len(requests) >= 4:
        end = 4 + int.from_bytes(requests[:4], 'big')
        if len(requests) < end:
            break
        kind, number, rest = requests[4:5], int.from_bytes(requests[5:9], 'big'), bytes(requests[9:end])
        del requests[:end]
        if kind == b'S':
            start(number, *rest.split(b'\0'))
        else:
            respond(b'P', number_bytes(number), number_bytes(runs[number].pid if number in runs else 0))
    return received != b''


def collect(pipe):
    run, text = of_pipe[pipe]
    received = os.read(pipe, READ_BYTES)
    space = OUTPUT_MAX - len(text)
    text += received[:space]
    run.is_dropped |= len(received) > space
    if not received:
        close_pipe(run, pipe)
        finish_if_over(run)


def collect_ended():
    while run_of_process:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == 0:
            return
        run = run_of_process.pop(pid)
        run.status = status
        run.pipes_until = time.monotonic() + PIPES_SECONDS
        finish_if_over(run)


def main():
    ended, ended_end = os.pipe()
    os.set_blocking(ended_end, False)
    _signal.signal(_signal.SIGCHLD, lambda *_: None)
    _signal.set_wakeup_fd(ended_end, warn_on_full_buffer=False)
    poll.register(ended, select.POLLIN)
    poll.register(0, select.POLLIN)
    is_alone = False
    while runs or not is_alone:
        # These agents have exited, but other processes still hold their pipes.
        lingering = [run for run in runs.values() if run.status is not None]
        ready = [file for file, _ in poll.poll(PIPES_SECONDS * 1000 / 2 if lingering else None)]
        for file in ready:
            if file in of_pipe:
                collect(file)
        if ended in ready:
            os.read(ended, READ_BYTES)
            collect_ended()
        # The time limit applies only here, because both pipes of these agents have been read since they exited.
        for run in lingering:
            if run.number in runs and time.monotonic() >= run.pipes_until:
                finish(run)
        # Stay alive while agents run: the next daemon finds them as children of this process, and kills them.
        if 0 in ready and not read_requests():
            poll.unregister(0)
            is_alone = True


main()
