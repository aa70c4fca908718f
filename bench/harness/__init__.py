"""What the subcommands share: options, servers, clients, the paired comparison and tables."""
