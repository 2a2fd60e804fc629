holdfast_program(mock_vault_cluster SOURCES main.cpp LINKS stakewise distributed)
