holdfast_module(cli_stakewise
    SOURCES ssv_command.cpp stakewise_commands.cpp status_command.cpp vault_text.cpp
    LINKS cli stakewise beacon page net base)
