holdfast_test(sidecar_test SOURCES status_test.cpp LINKS sidecar LABELS unit stakewise)
