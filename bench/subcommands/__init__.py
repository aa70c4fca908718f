"""One module for each subcommand, with add_options(parser) and run(options). Its docstring is its help."""
