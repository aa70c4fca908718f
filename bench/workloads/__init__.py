"""The list of application workloads."""

import argparse

from workloads import bullmq, commands, messaging
from workloads.workload import Workload

WORKLOADS: list[type[Workload]] = [
    commands.Set,
    commands.FewClients,
    commands.LimiterHot,
    commands.LimiterMany,
    commands.SlidingWindow,
    commands.Session,
    commands.Leaderboard,
    messaging.Streams,
    messaging.Sidekiq,
    messaging.Celery,
    commands.Mget,
    commands.Mset,
    commands.MultiRead,
    commands.Pipeline,
    messaging.PubSub,
    commands.ScriptJson,
    bullmq.Tagged,
    bullmq.TaggedThree,
    bullmq.Plain,
    bullmq.PlainThree,
    commands.Append,
    commands.SetBit,
]


def select_workloads(text: str) -> list[type[Workload]]:
    prefixes = tuple(text.split(","))
    for prefix in prefixes:
        if not any(kind.name.startswith(prefix) for kind in WORKLOADS):
            raise argparse.ArgumentTypeError(f"no workload is named {prefix}; there are {', '.join(kind.name for kind in WORKLOADS)}")
    return [kind for kind in WORKLOADS if kind.name.startswith(prefixes)]


def add_workloads(parser: argparse.ArgumentParser) -> None:
    names = ", ".join(kind.name for kind in WORKLOADS)
    parser.add_argument("--only", type=select_workloads, default=WORKLOADS, metavar="NAME,...", help=f"the starts of some of: {names}")
