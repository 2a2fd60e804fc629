holdfast_python_test(proofs MODULE proofs_test LABELS tidy)
