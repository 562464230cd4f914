"""The command kho-copy, which keeps a dataset as a table of SQLite or PostgreSQL. Its modules are no interface."""
