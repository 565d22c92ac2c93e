"""Writes src/swim_orchestrator/_descriptor.py from the protos. With --check, fails instead if that file is out of date."""

import base64
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path

HERE = Path(__file__).resolve().parent
TARGET = HERE / "src/swim_orchestrator/_descriptor.py"
PROTOS = ["swim/v1/schedules.proto", "swim/v1/workers.proto", "swim/v1/workflows.proto"]
TEMPLATE = '''"""The API's messages as a FileDescriptorSet in Base64. Don't edit this file: run generate.py."""

DESCRIPTOR_SET = """
{}
"""
'''


def render() -> str:
    with tempfile.TemporaryDirectory() as folder:
        output = Path(folder, "descriptors")
        subprocess.run(["protoc", "-I", HERE.parents[1] / "protos", f"--descriptor_set_out={output}", *PROTOS], check=True)
        return TEMPLATE.format(textwrap.fill(base64.b64encode(output.read_bytes()).decode(), 136))


if sys.argv[1:] == ["--check"]:
    if TARGET.read_text() != render():
        sys.exit(f"{TARGET} doesn't match the protos. Run 'python3 src/python/generate.py', and commit the result.")
elif sys.argv[1:]:
    sys.exit("Usage: generate.py [--check]")
else:
    TARGET.write_text(render(), newline="\n")
