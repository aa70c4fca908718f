"""Runs a container's processes in namespaces of their own. The caller must already have a private network and private mounts."""

import os
import shutil
import signal
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from image import Image

# The bridge exists only in the caller's private network, which has no route to anywhere else.
SUBNET = "192.0.2"


@dataclass
class Mount:
    target: str
    source: Path | str | None  # a file or directory to copy, the name of a volume, or None for an empty temporary directory
    read_only: bool = False


@dataclass
class Definition:
    """A container, as Compose or Kubernetes describes it. Where a member is None, the image's value applies."""

    names: list[str]
    entrypoint: list[str] | None = None
    command: list[str] | None = None
    env: dict[str, str] = field(default_factory=dict)
    mounts: list[Mount] = field(default_factory=list)
    user: str | None = None
    workdir: str | None = None
    checks: list[list[str] | str] | None = None  # commands to run in the container, or URLs with {} for its address
    pre_stop: list[str] | None = None
    read_only: bool = True


def run(*command) -> None:
    subprocess.run([str(word) for word in command], check=True)


def create_bridge() -> None:
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "bridge0", "up", "type", "bridge")
    run("ip", "address", "add", f"{SUBNET}.1/24", "dev", "bridge0")


class Container:
    def __init__(self, image: Image, definition: Definition, number: int, work: Path):
        self.image, self.definition, self.work = image, definition, work
        self.name, self.address, self.network = definition.names[0], f"{SUBNET}.{number + 2}", f"net{number}"
        self.folder = Path(tempfile.mkdtemp(dir=work))
        self.root, self.log = self.folder / "root", self.folder / "log"
        self.process: subprocess.Popen | None = None

        user, _, group = (definition.user or image.user).partition(":")
        entry = self._find("passwd", user) or [user, "", user, "0", "", "/"]
        self.uid, self.gid = entry[2], (self._find("group", group) or ["", "", group])[2] if group else entry[3]
        self.env = {"HOME": entry[5], "HOSTNAME": self.name, **image.env, **definition.env}

        run("ip", "netns", "add", self.network)
        run("ip", "link", "add", self.network, "up", "master", "bridge0", "type", "veth", "peer", "eth0", "netns", self.network)
        subprocess.run(
            ["ip", "-n", self.network, "-batch", "-"], text=True, check=True,
            input=f"link set lo up\nlink set eth0 up\naddress add {self.address}/24 dev eth0\n")

    def mount(self, hosts: str) -> None:
        upper, scratch = self.folder / "upper", self.folder / "scratch"
        for folder in (upper, scratch, self.root):
            folder.mkdir()
        lower = ":".join(map(str, self.image.layers))
        run("mount", "-t", "overlay", "overlay", "-o", f"lowerdir={lower},upperdir={upper},workdir={scratch}", self.root)
        (self.root / "etc/hosts").write_text(f"127.0.0.1 localhost\n::1 localhost\n{hosts}")
        (self.root / "etc/resolv.conf").write_text("")
        for device in ("null", "zero", "random", "urandom"):
            run("mount", "--bind", f"/dev/{device}", self.root / "dev" / device)

        mounts = {target: Mount(target, f"{self.name}{target}") for target in self.image.volumes}
        mounts.update((mount.target.rstrip("/"), mount) for mount in self.definition.mounts)
        for _, mount in sorted(mounts.items()):
            target = self.root / mount.target.lstrip("/")
            source = self._prepare(mount, target)
            target.parent.mkdir(parents=True, exist_ok=True)
            if source.is_dir():
                target.mkdir(exist_ok=True)
            else:
                target.touch()
            run("mount", "--bind", "-o", "ro" if mount.read_only else "rw", source, target)
        (self.root / (self.definition.workdir or self.image.workdir).lstrip("/")).mkdir(parents=True, exist_ok=True)
        if self.definition.read_only:
            run("mount", "-o", "remount,bind,ro", self.root)

    def start(self) -> None:
        # A new entry point also discards the image's command.
        entrypoint, command = self.definition.entrypoint, self.definition.command
        words = self.image.entrypoint + (command or self.image.command) if entrypoint is None else entrypoint + (command or [])
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{self.network}", "unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', self.name,
                 *self._with_environment("unshare"), "--pid", "--fork", "--mount-proc", f"--root={self.root}",
                 f"--wd={self.definition.workdir or self.image.workdir}", f"--setuid={self.uid}", f"--setgid={self.gid}", "--", *words],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def execute(self, command: list[str], timeout: float) -> tuple[int, str]:
        """Runs a command in the running container, and returns its exit status and output."""
        if (pid := self._first_process()) is None:
            return 1, "the container is not running"
        try:
            result = subprocess.run(
                [*self._with_environment("nsenter"), f"--target={pid}", "--mount", "--uts", "--net", "--pid", "--root", "--wd",
                 f"--setuid={self.uid}", f"--setgid={self.gid}", "--", *command],
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout)
        except subprocess.TimeoutExpired:
            return 1, "timed out"
        return result.returncode, result.stdout.strip()

    def signal(self, number: signal.Signals) -> None:
        if (pid := self._first_process()) is not None:
            os.kill(pid, number)

    def _first_process(self) -> int | None:
        """The container's first process, once it has entered its root and become its user."""
        assert self.process
        children = subprocess.run(["pgrep", "-P", str(self.process.pid)], capture_output=True, text=True).stdout.split()
        try:
            return next((int(pid) for pid in children if self._has_entered(pid)), None)
        except OSError:
            return None

    def _has_entered(self, pid: str) -> bool:
        return os.path.samefile(f"/proc/{pid}/root", self.root) and Path(f"/proc/{pid}/comm").read_text() != "unshare\n"

    def _with_environment(self, program: str) -> list[str]:
        variables = (f"{name}={value}" for name, value in self.env.items())
        return ["setpriv", "--no-new-privs", "env", "-i", *variables, shutil.which(program) or program]

    def _find(self, database: str, name: str) -> list[str] | None:
        entries = (line.split(":") for line in (self.image.layers[-1] / "etc" / database).read_text().splitlines())
        return next((entry for entry in entries if name in (entry[0], entry[2])), None)

    def _prepare(self, mount: Mount, target: Path) -> Path:
        if isinstance(mount.source, str):
            # As in Docker, a new volume gets the owner and mode of the image's directory.
            volume = self.work / f"volume-{mount.source.replace('/', '-')}"
            if not volume.exists():
                run(*(["cp", "-a", target, volume] if target.exists() else ["mkdir", volume]))
            return volume

        copy = Path(tempfile.mkdtemp(dir=self.folder)) / "mount"
        if mount.source is None:
            run("mkdir", "-m", "1777", copy)
        else:
            # The container never changes the caller's files. The manual tells users to make the container's user their owner.
            run(*(["cp", "-rL", mount.source, copy] if mount.source.exists() else ["mkdir", copy]))
            run("chown", "-R", f"{self.uid}:{self.gid}", copy)
        return copy
