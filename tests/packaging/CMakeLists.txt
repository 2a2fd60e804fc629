foreach(name alerts completion fault_alerts install release units version)
    holdfast_python_test(packaging_${name} MODULE ${name}_test LABELS process packaging)
endforeach()
holdfast_python_test(packaging_stops MODULE stops_test LABELS unit packaging PATH ${CMAKE_SOURCE_DIR}/scripts)
