"""The version of Kho that this client comes with."""

__version__ = "0.9.0"
