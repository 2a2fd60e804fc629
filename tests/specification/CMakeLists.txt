# A pair against the executable consensus specification: `scripts/test specification`.
holdfast_python_test(specification MODULE specification_test PROGRAMS holdfast-host LABELS process specification)
