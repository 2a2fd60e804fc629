holdfast_python_test(upgrade MODULE upgrade_test LABELS process upgrade)
holdfast_python_test(upgrade_stored MODULE stored_test LABELS process upgrade)
