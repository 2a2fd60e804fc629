holdfast_python_test(run_service MODULE service_test LABELS process cli)
