"""The parts of the release check `bench/run mixed`: applications, faults and resource checks."""
