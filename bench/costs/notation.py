"""The notation of the cases.

    A | B      two cases, as on two lines
    A; B       two requests that are timed together
    A <- B     B prepares each A, and is not timed
    A -> B     B undoes each A, and is not timed
    & A        A on a new connection, which doesn't wait for the reply, and stays open for the batch or, in a setup, the group

A request is a Redis command, an HTTP request such as `GET /path`, a call of the etcd API such as `grpc KV/Put MESSAGE`, or a `holdfast`
command. Quotes work as in a shell. A message is JSON, with text for bytes and numbers for enums.

    %n, %h     the size, and half of it
    %i         the number of the repetition
    ... A      A once for each %j below the size: the whole request, or its remaining words
    <<A>>      the same within a word, joined by commas
    %I, %J     %i and %j with five digits. They sort like numbers, and `key%J` is valid base64.
    %reply     the bulk string that this repetition's preparation returned
    %folder    a temporary folder
"""

import functools
import re
import shlex
from dataclasses import dataclass

Request = tuple[str, ...]


@dataclass(frozen=True)
class Case:
    timed: str
    prepare: str
    undo: str

    # Whether the work that the request asks for grows with the size.
    is_linear: bool


@dataclass(frozen=True)
class Group:
    """Cases that share their data."""

    size: int
    setup: str = ""
    constant: str = ""
    linear: str = ""
    cleanup: str = "FLUSHALL"

    def cases(self) -> list[Case]:
        return [_parse(text, False) for text in _split(self.constant, "|")] + [_parse(text, True) for text in _split(self.linear, "|")]


def expand(text: str, size: int, repetition: int = 0) -> list[Request]:
    text = text.replace("%i", str(repetition)).replace("%I", f"{repetition:05}")
    return [request for each in _split(text, ";") for request in _expand(each, size)]


def _split(text: str, separator: str) -> list[str]:
    return [part.strip() for part in re.split(rf"\n|{re.escape(separator)} ", text) if part.strip()]


def _parse(text: str, is_linear: bool) -> Case:
    rest, _, undo = text.partition(" -> ")
    timed, _, prepare = rest.partition(" <- ")
    return Case(timed, prepare, undo, is_linear)


@functools.lru_cache(maxsize=256)
def _expand(text: str, size: int) -> list[Request]:
    def numbered(word: str, number: int) -> str:
        return word.replace("%j", str(number)).replace("%J", f"{number:05}")

    def joined(word: str) -> str:
        return re.sub("<<(.*?)>>", lambda match: ",".join(numbered(match[1], number) for number in range(size)), word)

    words = [joined(word).replace("\\n", "\n") for word in shlex.split(text.replace("%n", str(size)).replace("%h", str(size // 2)))]
    if "..." not in words:
        return [tuple(words)]
    start = words.index("...")
    repeated = [tuple(numbered(word, number) for word in words[start + 1:]) for number in range(size)]
    return [(*words[:start], *(word for part in repeated for word in part))] if start else repeated
