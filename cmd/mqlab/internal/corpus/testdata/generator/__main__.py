"""Usage: python3 -m generator SEED [NUMBER...]. Prints the programs of a seed and their truths as JSON."""

import json
import sys

from .design import PROGRAMS, Design, designs
from .model import FILE, MESSAGE, counterexample
from .source import source


def script(design: Design) -> str:
    """Returns the test of a program, in the commands of lib.sh."""
    server = " --server postgres" if design.database == "PostgreSQL" else ""
    mock = " --mock pay.example" if any(step.startswith("call") for step in design.steps()) else ""
    return f"rabbitmq --queue orders --message '{MESSAGE}' --fail-fast{server}{mock} -- python {FILE}"


seed, *chosen = sys.argv[1:]
numbered = {str(number): design for number, design in enumerate(designs(seed), 1)}
if unknown := [number for number in chosen if number not in numbered]:
    sys.exit(f"there is no program {unknown[0]}; a seed has the programs 1 to {PROGRAMS}")
programs = []
for number in chosen or numbered:
    design = numbered[number]
    text = source(design)
    program = {"number": int(number), "description": str(design), "file": FILE, "source": text, "run": script(design)}
    programs.append(program | {"counterexample": counterexample(text)})
json.dump(programs, sys.stdout)
