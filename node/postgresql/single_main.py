"""The entry point of the service memories-database. single.py describes its steps."""
import sys

from .server import enter_as_owner, run_program
from .single import LIVE, dump, serve, tidy
from .single_move import relay


def main(step: str, *arguments: str) -> None:
    if step == "relay":
        relay(*arguments)
    if step != "serve":
        enter_as_owner(LIVE)
    {"serve": serve, "dump": dump, "tidy": tidy}[step]()


if __name__ == "__main__":
    run_program(main, *sys.argv[1:])
