"""Reads the definitions of containers from a Compose file or from the Helm chart."""

import json
import re
import subprocess
from pathlib import Path

import yaml
from container import Definition, Mount
from image import REPOSITORY


def from_compose(file: Path, services: list[str]) -> list[Definition]:
    """The named services, or all of them. Each runs in Holdfast's image, whichever image it names."""
    text = subprocess.check_output(["docker-compose", "-f", file, "config", "--format", "json"], text=True)
    # The output is a Compose file again, so its dollar signs are escaped.
    model = json.loads(text.replace("$$", "$"))
    return [_from_service(name, model) for name in services or model["services"]]


def _from_service(name: str, model: dict) -> Definition:
    service = model["services"][name]
    mounts = [] if service.get("read_only") else [Mount("/tmp", None)]
    mounts += [Mount(entry.split(":")[0], None) for entry in service.get("tmpfs", [])]
    for volume in service.get("volumes", []):
        source = Path(volume["source"]) if volume["type"] == "bind" else volume.get("source")
        mounts.append(Mount(volume["target"], source, volume.get("read_only", False)))
    for kind, folder in (("secrets", "/run/secrets"), ("configs", "/")):
        for use in service.get(kind, []):
            mounts.append(Mount(str(Path(folder, use.get("target", use["source"]))), Path(model[kind][use["source"]]["file"]), True))

    health = service.get("healthcheck", {})
    checks: list[list[str] | str] | None
    match ["NONE"] if health.get("disable") else health.get("test"):
        case ["CMD", *words]:
            checks = [words]
        case ["CMD-SHELL", *words]:
            checks = [["/bin/sh", "-c", *words]]
        case ["NONE"]:
            checks = []
        case _:
            checks = None
    aliases = [alias for network in service.get("networks", {}).values() for alias in (network or {}).get("aliases", [])]
    env = {variable: value for variable, value in service.get("environment", {}).items() if value is not None}
    return Definition(
        [name, *aliases], service.get("entrypoint"), service.get("command"), env, mounts, service.get("user"), service.get("working_dir"),
        checks)


def from_chart(values: list[str], secrets: Path) -> list[Definition]:
    """The pods of the release kv. Each secret is a directory in secrets, with a file for each key."""
    options = [f"--set={value}" for value in values]
    text = subprocess.check_output(["helm", "template", "kv", REPOSITORY / "deploy/helm/holdfast", *options], text=True)
    stateful_set = next(item for item in yaml.safe_load_all(text) if item and item["kind"] == "StatefulSet")
    return [_from_pod(stateful_set, number, secrets) for number in range(stateful_set["spec"]["replicas"])]


def _from_pod(stateful_set: dict, number: int, secrets: Path) -> Definition:
    service, pod = stateful_set["metadata"]["name"], stateful_set["spec"]["template"]["spec"]
    if "initContainers" in pod:
        raise ValueError("init containers are not supported")
    name, (container,) = f"{service}-{number}", pod["containers"]
    fields = {"metadata.name": name, "metadata.labels['topology.kubernetes.io/zone']": f"zone-{number % 3}"}
    env = {}
    for variable in container["env"]:
        match variable.get("valueFrom"):
            case {"fieldRef": {"fieldPath": path}}:
                env[variable["name"]] = fields[path]
            case {"secretKeyRef": reference}:
                env[variable["name"]] = (secrets / reference["name"] / reference["key"]).read_text()
            case _:
                env[variable["name"]] = variable["value"]

    volumes = {volume["name"]: secrets / volume["secret"]["secretName"] if "secret" in volume else None for volume in pod["volumes"]}
    mounts = [
        Mount(use["mountPath"], volumes.get(use["name"], f"{use['name']}-{name}"), use.get("readOnly", False))
        for use in container["volumeMounts"]]
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    probes = [container[f"{kind}Probe"]["httpGet"] for kind in ("startup", "liveness", "readiness")]
    return Definition(
        [name, f"{name}.{stateful_set['spec']['serviceName']}.default.svc.cluster.local", service],
        container.get("command"), [re.sub(r"\$\((\w+)\)", lambda found: env.get(found[1], found[0]), word) for word in container["args"]],
        env, mounts, "{runAsUser}:{runAsGroup}".format(**pod["securityContext"]),
        checks=[f"{probe['scheme'].lower()}://{{}}:{ports[probe['port']]}{probe['path']}" for probe in probes],
        pre_stop=container.get("lifecycle", {}).get("preStop", {}).get("exec", {}).get("command"))
