"""A program run as if somebody sat at a terminal."""
import contextlib
import fcntl
import os
import pty
import shutil
import struct
import subprocess
import termios


def run_on_terminal(command, env, press=None, columns=80):
    """Exit status, and all that the terminal got: line ends as "\\n", what was written over is still in it. press: text to wait for, and
    the keys that are pressed then."""
    terminal, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
    # Only on its controlling terminal is Ctrl-C a signal to the program.
    with subprocess.Popen([shutil.which("setsid"), "--ctty", *command], env=env, stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        shown = b""
        with contextlib.suppress(OSError):  # EIO: the last one has closed it
            while part := os.read(terminal, 65536):
                shown += part
                if press is not None and press[0] in shown:
                    os.write(terminal, press[1])
                    press = None
        os.close(terminal)
    return process.returncode, shown.decode().replace("\r\n", "\n")
