"""docs/server/use-case.md holds for the server that the variables of `memories env` lead to."""
import os
import re
import tempfile
import unittest

import stage  # noqa: F401 (it makes the server's modules known)
from client_tools import HERE, check_examples, read_document

PAGE = read_document("server/use-case.md")


class UseCase(unittest.TestCase):
    def test_the_configuration_is_the_examples(self):
        with open(os.path.join(HERE, "../../../examples/fields.yaml")) as file:
            example = "".join(line for line in file if not line.startswith("#"))
        self.assertEqual(re.findall(r"^```yaml\n(.*?)^```", PAGE, re.M | re.S), [example])

    def test_the_commands_print_what_stands_below_them(self):
        directory = self.enterContext(tempfile.TemporaryDirectory())
        check_examples(self, PAGE, directory)
        with open(os.path.join(directory, "after.png"), "rb") as picture:
            self.assertEqual(picture.read(4), b"\x89PNG")


if __name__ == "__main__":
    unittest.main()
