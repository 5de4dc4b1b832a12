"""Finds the declarations of a Swift file by their indentation, without the compiler."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

TYPES = ("struct", "class", "enum", "actor", "protocol")
CONTAINERS = (*TYPES, "extension")
FUNCTIONS = ("func", "init", "deinit", "subscript")
KEYWORDS = "|".join((*CONTAINERS, *FUNCTIONS, "var", "let", "case", "typealias", "associatedtype", "import"))
#: Attributes and modifiers, the keyword, and the name.
HEAD = re.compile(rf"\s*((?:@?\w+(?:\(.*?\))?\s+)*?)({KEYWORDS})\b(?!\s+(?:func|var)\b)[\s`(]*(\w*)", re.DOTALL)
#: An identifier that is not a lower-case member or a label.
GLOBAL_NAME = re.compile(r"\b[A-Z]\w*|(?<![.\w])[a-z]\w*\b(?!:)")
INLINED = re.compile(r"@(?:inlinable|_transparent|_alwaysEmitIntoClient)\b")


@dataclass(frozen=True)
class Declaration:
    """A global, a member, or the first lines of a type or an extension."""

    #: The outermost type around it; its own name if there is none.
    owner: str
    name: str
    keyword: str
    modifiers: str
    text: str
    #: Its indentation, relative to the owner's.
    indent: int

    @property
    def is_inlined(self) -> bool:
        """Whether other files may copy its body, or the type that the body gives to a `some` result."""
        result = self.signature.partition(":" if self.keyword in ("var", "let") else "->")[2]
        return bool(INLINED.search(self.text) or re.search(r"\bsome\s", result))

    @property
    def signature(self) -> str:
        """The text before the body."""
        depth = 0
        for bracket in re.finditer(r"[(){]", self.text):
            if bracket[0] == "{" and depth == 0:
                return self.text[: bracket.start()]
            depth += {"(": 1, ")": -1, "{": 0}[bracket[0]]
        return self.text

    @property
    def is_only_called(self) -> bool:
        """Whether it is a function or a computed property, whose body other files only call."""
        if self.is_inlined:
            return False
        if self.keyword == "var":
            is_stored = self.signature == self.text or "=" in self.signature
            return not is_stored and not re.search(r"\b(?:didSet|willSet)\b", self.text)
        return self.keyword in FUNCTIONS

    @property
    def compiled_into_users(self) -> str:
        """The part that other files may copy, or that can change the memory layout of a type."""
        if self.is_only_called:
            has_public_defaults = "=" in self.signature and re.search(r"public|usableFromInline", self.modifiers)
            return self.signature if has_public_defaults else ""
        has_layout = self.keyword not in ("extension", "import") and "static" not in self.modifiers
        return self.text if self.is_inlined or has_layout else ""

    @property
    def mentions(self) -> set[str]:
        """The names through which it can affect the code of other files."""
        if self.is_only_called and not self.compiled_into_users:
            return set() if re.search(r"private\s", self.modifiers) else set(GLOBAL_NAME.findall(self.signature))
        # A member's name may be all that shows what is inlined, or which type is inferred.
        text = self.compiled_into_users or self.text
        return {*GLOBAL_NAME.findall(text), *re.findall(r"\.(\w+)", text)}


def without_comments(source: str) -> str:
    """The source without lines that are blank or only a comment."""
    return "\n".join(line for line in source.splitlines() if line.strip()[:2] not in ("", "//"))


def _blocks(source: str) -> Iterator[tuple[int, str]]:
    """The indentation and text of each declaration, and of the `#if` lines between them."""
    lines: list[str] = []
    indent, keyword = 0, ""
    for line in source.splitlines():
        code = line.lstrip()
        depth = len(line) - len(code)
        if keyword and (depth <= indent or keyword in CONTAINERS) and (code[0] in "@#" or HEAD.match(code)):
            yield indent, "\n".join(lines)
            lines, keyword = [], ""
        if not lines:
            if code[0] in "#}":
                yield depth, code
                continue
            indent = depth
        # The brace that closes the type around it is not part of a declaration.
        if depth >= indent or code != "}":
            lines.append(code)
        if not keyword and (head := HEAD.match("\n".join(lines))):
            keyword = head[2]
    if lines:
        yield indent, "\n".join(lines)


def declarations(source: str) -> Iterator[Declaration]:
    """The declarations outside function bodies, in order."""
    outer, outer_indent = "", 0
    for indent, text in _blocks(without_comments(source)):
        if indent <= outer_indent:
            outer = ""
        if not (head := HEAD.match(text)):
            continue
        modifiers, keyword, name = head.groups()
        if not outer and keyword in CONTAINERS:
            outer, outer_indent = name, indent
        yield Declaration(outer or name, name, keyword, modifiers, text, indent - outer_indent if outer else 0)
