"""Rewrites shell blocks so that a copy button copies only commands."""

import re
import shlex
import textwrap

BLOCK = re.compile(r"^( *)```(console|sh|bash)\n(.*?)^\1```$", re.M | re.S)
COMMENT = re.compile(r" +# (.*)\n\Z")


def is_complete(command: str) -> bool:
    try:
        shlex.split(command, comments=True)
    except ValueError:  # an open quote
        return False
    return not command.rstrip().endswith(("\\", "|", "&&"))


def parse(block: str, prompt: str) -> list[tuple[str, str]]:
    """Returns each command with its output."""
    commands, outputs = [], []
    for line in block.splitlines(keepends=True):
        if commands and not is_complete(commands[-1]):
            commands[-1] += line
        elif line.startswith(prompt):
            commands.append(line.removeprefix(prompt))
            outputs.append("")
        elif commands:
            outputs[-1] += line
        else:
            raise ValueError(f"a console block must begin with a prompt: {line}")
    return list(zip(commands, outputs))


def split_block(block: str, prompt: str) -> list[tuple[str, str]]:
    r"""Returns the attributes and the text of the blocks that replace one.

    >>> split_block("$ a 'b\nc' |\n  d\n$ e\nout\n", "$ ")
    [('.sh', "a 'b\nc' |\n  d\ne\n"), ('.text .no-copy', 'out\n')]

    A comment becomes a title, because an interactive zsh passes it as arguments. Its command
    gets its own block, because the comment often names a result to check before the next one.

    >>> split_block("a\nb  # must pass\nc ' # d'\n", "")
    [('.sh', 'a\n'), ('.sh title="must pass"', 'b\n'), ('.sh', "c ' # d'\n")]
    """
    blocks = []
    for command, output in parse(block, prompt):
        comment = COMMENT.search(command)
        if comment and is_complete(command[: comment.start()]):
            title = comment[1].replace('"', "'")
            blocks.append((f'.sh title="{title}"', command[: comment.start()] + "\n"))
        elif blocks and blocks[-1][0] == ".sh":
            blocks[-1] = (".sh", blocks[-1][1] + command)
        else:
            blocks.append((".sh", command))
        if output.strip():
            blocks.append((".text .no-copy", output))
    return blocks


def split_blocks(page: str) -> str:
    def rewrite(match: re.Match[str]) -> str:
        indent, language, block = match.groups()
        blocks = split_block(textwrap.dedent(block), "$ " if language == "console" else "")
        return textwrap.indent("\n\n".join(f"```{{ {attributes} }}\n{text}```" for attributes, text in blocks), indent)

    return BLOCK.sub(rewrite, page)
