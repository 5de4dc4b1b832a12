"""Escapes user text, so that Markdown, LaTeX and terminals show it as typed."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

_MARKDOWN_INLINE = re.compile(r"[\\`*<>|$&~]|(?<![^\W_])_|_(?![^\W_])|\](?=[(\[:])|\[(?=\^)|(?<!\S)#(?=#*\s*$)")
#: What precedes the character that would start a heading, a list or a rule.
_MARKDOWN_BLOCK = re.compile(r"^(?:(?=#|[-+] |---|=+$)|\d+(?=[.)] ))")

#: Only commands of the LaTeX kernel, so that the output needs no package.
_MATH_COMMANDS = """
    α alpha β beta γ gamma δ delta ε varepsilon ϵ epsilon ζ zeta η eta θ theta ϑ vartheta ι iota κ kappa λ lambda μ mu
    ν nu ξ xi π pi ρ rho σ sigma ς varsigma τ tau υ upsilon φ varphi ϕ phi χ chi ψ psi ω omega
    Γ Gamma Δ Delta ∆ Delta Θ Theta Λ Lambda Ξ Xi Π Pi Σ Sigma Υ Upsilon Φ Phi Ψ Psi Ω Omega
    ≤ leq ≥ geq ⩽ leq ⩾ geq ≠ neq ≈ approx ≃ simeq ∼ sim ≡ equiv ≪ ll ≫ gg ∝ propto ± pm ∓ mp × times ÷ div · cdot
    ⋅ cdot ∗ ast ∘ circ ⊕ oplus ∞ infty √ surd ✓ surd ∑ sum ∏ prod ∫ int ∂ partial ∇ nabla ℓ ell
    ∈ in ∉ notin ⊂ subset ⊆ subseteq ⊃ supset ⊇ supseteq ∪ cup ∩ cap ∅ emptyset ∀ forall ∃ exists ¬ neg ∧ wedge ∨ vee
    ⊥ bot → rightarrow ← leftarrow ↔ leftrightarrow ↑ uparrow ↓ downarrow ⇒ Rightarrow ⇐ Leftarrow ⇔ Leftrightarrow
    ⌈ lceil ⌉ rceil ⌊ lfloor ⌋ rfloor ⟨ langle ⟩ rangle
"""
_LATEX = {
    **{character: f"\\{character}" for character in "$%&#_{}"},
    **{character: f"$\\{command}$" for character, command in re.findall(r"(\S) (\w+)", _MATH_COMMANDS)},
    # These Greek letters look like Latin ones, and have no command.
    **dict(zip("ΑΒΕΖΗΙΚΜΝΟΡΤΧο", "ABEZHIKMNOPTXo", strict=True)),
    **{character: character for character in "ßæÆøØœŒłŁı¡¿§¶©®™°€£¥¢‰†‡•…‘’“”¼½¾"},
    "\\": r"\textbackslash{}",
    "~": r"\textasciitilde{}",
    "^": r"\textasciicircum{}",
    "<": r"\textless{}",
    ">": r"\textgreater{}",
    "|": r"\textbar{}",
    "`": r"\textasciigrave{}",
    # After a line break these would start an argument of it.
    "[": "{[}",
    "*": "{*}",
    "−": "$-$",
    "′": "$'$",
    "‐": "-",
    "–": "--",
    "—": "---",
    "⁄": "/",
}
_ACCENTS = dict(
    zip("\u0300\u0301\u0302\u0303\u0304\u0306\u0307\u0308\u030a\u030b\u030c\u0327", "`'^~=u.\"rHvc", strict=True)
)
_SCRIPTS = {"<super>": r"\textsuperscript", "<sub>": r"\textsubscript"}
_CONTROL = re.compile("[\x00-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")


def plain(text: str) -> str:
    """Text on one line, with its control characters spelled out."""
    line = re.sub("[\t\r\n\u2028\u2029]+", " ", text)
    return _CONTROL.sub(lambda match: match[0].encode("unicode_escape").decode(), line)


def markdown(text: str) -> str:
    """Text for a paragraph, heading, list item or table cell."""
    return _MARKDOWN_BLOCK.sub(r"\g<0>\\", _MARKDOWN_INLINE.sub(r"\\\g<0>", plain(text).lstrip()))


def latex(text: str) -> str:
    """Text that compiles with any engine. pdflatex prints the code point of a character that it has no glyph for."""
    pieces = re.split(r"(?<=-)(?=-)", unicodedata.normalize("NFC", plain(text)))
    # The braces keep two hyphens from becoming a dash.
    return "{}".join("".join(map(_latex_character, piece)) for piece in pieces)


def _latex_character(character: str) -> str:
    if character in _LATEX or character.isascii():
        return _LATEX.get(character, character)
    if (simpler := unicodedata.normalize("NFKC", character)) != character:
        script = _SCRIPTS.get(unicodedata.decomposition(character).partition(" ")[0])
        return f"{script}{{{latex(simpler)}}}" if script else latex(simpler)
    base, *accents = list(unicodedata.normalize("NFD", character))
    if base.isascii() and base.isalpha() and len(accents) == 1 and accents[0] in _ACCENTS:
        return f"\\{_ACCENTS[accents[0]]}{{{base}}}"
    # XeTeX and LuaTeX have this primitive, and use the document's Unicode font.
    return rf"{{\ifdefined\Umathchar {character}\else[U+{ord(character):04X}]\fi}}"


def aligned(lines: Sequence[Sequence[str]]) -> str:
    """A table as text, with numbers to the right."""
    lines = [[plain(cell) for cell in line] for line in lines]
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    return "\n".join(
        "  ".join([line[0].ljust(widths[0]), *(c.rjust(w) for c, w in zip(line[1:], widths[1:], strict=True))]).rstrip()
        for line in lines
    )
