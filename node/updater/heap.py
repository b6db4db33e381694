"""Keeps the receiver small between updates. Only glibc has both functions."""
import ctypes
import gc

M_ARENA_MAX = -8

libc = ctypes.CDLL(None)


def share_heap() -> None:
    """Otherwise each thread gets a heap, which keeps what that thread has once needed."""
    if hasattr(libc, "mallopt"):
        libc.mallopt(M_ARENA_MAX, 1)


def trim_heap() -> None:
    """Gives the kernel back what the compiler or an update has freed."""
    gc.collect()
    if hasattr(libc, "malloc_trim"):
        libc.malloc_trim(0)
