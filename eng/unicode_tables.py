"""Writes src/Swim.Core/Primitives/UnicodeTables.cs from the Unicode Character Database that Python includes.

Usage: unicode_tables.py
"""

import itertools
import pathlib
import textwrap
import unicodedata

TARGET = pathlib.Path(__file__).resolve().parent.parent / "src/Swim.Core/Primitives/UnicodeTables.cs"
PLANE = range(0x10000)
DIGITS_PER_LINE = 120

TEMPLATE = """// eng/unicode_tables.py generates this file from the Unicode Character Database {version}, which is copyright Unicode, Inc.
namespace Swim.Core.Primitives;

/// <summary>
/// The normalization data of the Basic Multilingual Plane. Each table is a sequence of entries with three numbers, and each number has four
/// hexadecimal digits.
/// </summary>
internal static class UnicodeTables
{{
    /// <summary>A character, and the two characters that compose it.</summary>
    public const string Composites =
        {composites};

    /// <summary>A character that normalization always replaces, and its parts. The second part is 0 if there is only one.</summary>
    public const string Replaced =
        {replaced};

    /// <summary>The first and last character of a range, and their canonical combining class.</summary>
    public const string CombiningClasses =
        {classes};
}}
"""


def literal(entries: list[tuple[int, int, int]]) -> str:
    digits = "".join(f"{number:04X}" for entry in entries for number in entry)
    return "\n        + ".join(f'"{line}"' for line in textwrap.wrap(digits, DIGITS_PER_LINE))


def main() -> None:
    composites: list[tuple[int, int, int]] = []
    replaced: list[tuple[int, int, int]] = []
    classes = []
    for code in PLANE:
        mapping = unicodedata.decomposition(chr(code))
        if not mapping or mapping.startswith("<"):
            continue
        first, second = [*(int(part, 16) for part in mapping.split()), 0][:2]
        # Three characters, such as the Kelvin sign, become ASCII. They are left out, so that ASCII text can be searched for directly.
        if first in PLANE and (second or not chr(first).isascii()):
            (composites if unicodedata.is_normalized("NFC", chr(code)) else replaced).append((code, first, second))
    for combining, group in itertools.groupby(PLANE, lambda code: unicodedata.combining(chr(code))):
        codes = list(group)
        if combining:
            classes.append((codes[0], codes[-1], combining))
    tables = {"composites": literal(composites), "replaced": literal(replaced), "classes": literal(classes)}
    TARGET.write_text(TEMPLATE.format(version=unicodedata.unidata_version, **tables), encoding="utf-8")


main()
