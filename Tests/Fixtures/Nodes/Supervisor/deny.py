"""Usage: deny.py NUMBER COMMAND...

Runs a command with one system call denied, the way a container's seccomp profile would.
"""

import ctypes
import errno
import os
import struct
import sys

# From linux/prctl.h, linux/filter.h and linux/seccomp.h.
PR_SET_SECCOMP = 22
PR_SET_NO_NEW_PRIVS = 38
SECCOMP_MODE_FILTER = 2
LOAD_WORD = 0x20
JUMP_IF_EQUAL = 0x15
RETURN = 0x06
FAIL_WITH_ERRNO = 0x00050000
ALLOW = 0x7FFF0000

instructions = [
    (LOAD_WORD, 0, 0, 0),
    (JUMP_IF_EQUAL, 0, 1, int(sys.argv[1])),
    (RETURN, 0, 0, FAIL_WITH_ERRNO | errno.EPERM),
    (RETURN, 0, 0, ALLOW),
]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *fields) for fields in instructions))
program = struct.pack("HP", len(instructions), ctypes.addressof(code))
prctl = ctypes.CDLL(None).prctl
if prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) or prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, program, 0, 0):
    sys.exit("Couldn't install the filter.")
os.execv(sys.argv[2], sys.argv[2:])
