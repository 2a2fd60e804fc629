holdfast_module(storage SOURCES sqlite.cpp LINKS base SQLite3::SQLite3)
