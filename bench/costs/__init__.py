"""The cases of `bench/run costs`, and the code that sends them."""
