"""What the tests of the pages for stewards share."""
