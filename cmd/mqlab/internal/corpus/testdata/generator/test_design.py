import unittest

from .design import designs
from .model import counterexample
from .source import source


class DesignTest(unittest.TestCase):
    def test_each_program_compiles(self) -> None:
        for seed in range(3):
            for design in designs(str(seed)):
                compile(source(design), str(design), "exec")

    def test_about_half_are_right(self) -> None:
        right = [design for design in designs("1")[:6] if not counterexample(source(design))]
        self.assertIn(len(right), (2, 3, 4))
