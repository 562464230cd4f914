"""Where kho-copy connects, and as whom."""

import kho
from kho import _contexts

from .messages import Exit, Failure, wordings

#: The longest token that a node accepts.
TOKEN_BYTES_MAX = 8192


class Credentials:
    """A context, which is read once, and a gateway's token file, which another program may renew at any time."""

    def __init__(self, context: str | None, token_file: str | None) -> None:
        try:
            self._settings = kho.context(context)
            #: The context's name; None if the settings come from elsewhere.
            self.context = _contexts._chosen_context(context)[0]
        except kho.Invalid as error:
            raise Failure(Exit.CONFIGURATION, error.args[0], error.vietnamese) from None
        self._path = token_file
        #: Empty without a token file.
        self.token = b""
        if token_file is not None and not self.renew():
            raise Failure(
                Exit.CONFIGURATION,
                f"{token_file} must be a readable file with a token of 1 to {TOKEN_BYTES_MAX} bytes",
                f"{token_file} phải là tệp đọc được, chứa một token dài từ 1 đến {TOKEN_BYTES_MAX} byte",
            )

    def client(self) -> kho.Client:
        """A client that has not connected yet."""
        try:
            return kho.Client(**self._settings, program="kho-copy", program_version=kho.__version__)
        except kho.Invalid as error:
            raise Failure(Exit.CONFIGURATION, *wordings(error)) from None

    def renew(self) -> bool:
        """Whether the file has another token. One that is missing or empty may be in the middle of its renewal."""
        if self._path is None:
            return False
        try:
            with open(self._path, "rb") as file:
                token = file.read(2 * TOKEN_BYTES_MAX).removeprefix(b"\xef\xbb\xbf").strip()
        except OSError:
            return False
        if token == self.token or not 0 < len(token) <= TOKEN_BYTES_MAX:
            return False
        self.token = token
        return True
