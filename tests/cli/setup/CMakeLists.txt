# The programs on the simulated chain, each machine in a folder.
foreach(name absence backup builders unsafe_address quoted_text
        reboot fee_recipients ssh links one_validator stages notified hidden_faults reinstallation alarms fee_notifications problems
        lasting_faults one pair grow grown_split removal other_clients sources witness routine intent interruption interrupted_clusters corrections reports diagnosis replaced leaving
        lifts)
    holdfast_python_test(setup_${name} MODULE ${name}_test LABELS process cli TIMEOUT 900)
endforeach()
holdfast_python_test(setup_takeover_settings MODULE takeover_settings_test LABELS process cli TIMEOUT 900)
# Each simulates a week.
foreach(name interrupted_growth interrupted_replacement)
    holdfast_python_test(setup_${name} MODULE ${name}_test LABELS process cli TIMEOUT 1800)
endforeach()
