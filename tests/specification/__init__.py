"""A beacon node whose rules are those of the executable consensus specification, and a pair that runs against it.

Only `launch` and `expected` can be imported without the package eth-consensus-specs. See tests/README.md.
"""
