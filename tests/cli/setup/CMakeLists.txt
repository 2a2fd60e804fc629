# The programs on the simulated chain, each machine in a folder.
foreach(name one pair grow sources witness routine intent interruption interrupted_clusters corrections reports)
    holdfast_python_test(setup_${name} MODULE ${name}_test LABELS process cli TIMEOUT 900)
endforeach()
