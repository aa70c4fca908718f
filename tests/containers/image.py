"""Assembles the files of the container image from the last stage of the Dockerfile, without a container engine."""

import fcntl
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "holdfast" / "tools"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


@dataclass
class Image:
    layers: list[Path]  # the topmost first
    env: dict[str, str] = field(default_factory=lambda: {"PATH": PATH})
    user: str = "0"
    workdir: str = "/"
    volumes: list[str] = field(default_factory=list)
    entrypoint: list[str] = field(default_factory=list)
    command: list[str] = field(default_factory=list)
    health: list[str] = field(default_factory=list)


def read_instructions() -> list[tuple[str, str, str]]:
    """The name, arguments and here-document of each instruction of the last stage."""
    text = (REPOSITORY / "deploy/docker/Dockerfile").read_text()
    stage = text[text.rindex("\nFROM "):].replace("\\\n", "")
    return re.findall(r"^([A-Z]+) ([^\n]*<<'END'[^\n]*|[^\n]*)\n(?:(#!.*?\n)END\n)?", stage, re.M | re.S)


def read_base_steps() -> list[str]:
    return [arguments for name, arguments, _ in read_instructions() if name in ("FROM", "RUN")]


def base_folder() -> Path:
    """Where the result of FROM and RUN is cached."""
    return CACHE / f"image-{hashlib.sha256(repr(read_base_steps()).encode()).hexdigest()[:12]}"


def find_mirror() -> str:
    """This system's Debian mirror, or the public one on another distribution."""
    sources = subprocess.check_output(["apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)"], text=True).split()
    return next((source for source in sources if source.endswith("/debian/")), "http://deb.debian.org/debian/")


def build_base() -> None:
    """Runs FROM and RUN. Debian's minimal system stands in for the base image, which is made from it."""
    root, steps = base_folder(), read_base_steps()
    release = steps[0].removeprefix("debian:").removesuffix("-slim")
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "image.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.exists():
            partial = root.with_suffix(".partial")
            shutil.rmtree(partial, ignore_errors=True)
            hooks = [f'--customize-hook=chroot "$1" env -i PATH={PATH} sh -c {shlex.quote(step)}' for step in steps[1:]]
            source = f"deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] {find_mirror()} {release} main"
            subprocess.run(
                ["unshare", "--mount", "mmdebstrap", "--variant=minbase", "--format=directory", *hooks, release, partial, source],
                check=True)
            partial.rename(root)


def assemble(program: Path, layer: Path) -> Image:
    """Puts the files of the COPY instructions into the layer. The program stands in for the executable of the archive."""
    image = Image([layer, base_folder()])
    for name, arguments, document in read_instructions():
        words = shlex.split(arguments)
        match name:
            case "COPY" if document:
                target = layer / words[-1].lstrip("/")
                target.parent.mkdir(parents=True, exist_ok=True)
                target.write_text(document)
                target.chmod(int(words[0].removeprefix("--chmod="), 8))
            case "COPY":
                folder = layer / words[-1].lstrip("/")
                folder.mkdir(parents=True, exist_ok=True)
                for file in (Path(word).name for word in words[1:-1]):
                    shutil.copy(program if file == "holdfast" else REPOSITORY / file, folder / file)
            case "ENV":
                image.env.update(dict(word.split("=", 1) for word in words))
            case "USER":
                image.user = arguments
            case "WORKDIR":
                image.workdir = arguments
            case "VOLUME":
                image.volumes += words
            case "ENTRYPOINT":
                image.entrypoint = json.loads(arguments)
            case "CMD":
                image.command = json.loads(arguments)
            case "HEALTHCHECK":
                image.health = json.loads(arguments.split(" CMD ")[1])
            case "FROM" | "RUN" | "EXPOSE" | "STOPSIGNAL":
                pass
            case _:
                raise ValueError(f"the Dockerfile's instruction {name} is not supported")
    return image
