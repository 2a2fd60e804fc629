holdfast_python_test(proofs MODULE proofs_test LABELS tidy)
holdfast_python_test(comparison MODULE comparison_test LABELS unit)
