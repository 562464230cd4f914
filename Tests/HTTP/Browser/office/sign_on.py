"""An OpenID provider, Apache and kho-http, set up with the files that the manual prints."""

import http.client
import json
import re
import subprocess
import textwrap

from joserfc.jwk import RSAKey
from rig import ROOT, Rig

from office.person import Person

MANUAL = (ROOT / "docs/reference/sign-on-by-hand.md").read_text()
MODULES = "mpm_event authn_core authz_core authz_user auth_openidc headers proxy proxy_http ssl"


def from_manual(language: str, replacements: dict[str, str]) -> str:
    """The manual's one block in this language, with this test's addresses and paths."""
    text: str = re.findall(rf"```{language}\n(.*?)```", MANUAL, re.DOTALL)[0]
    for old, new in replacements.items():
        text = text.replace(old, new)
    return text


class SignOn:
    """The issuer `code`, whose tokens last `seconds`, and the pages behind it. `names` are its users by `sub`."""

    def __init__(
        self, rig: Rig, node: int, code: str, names: dict[str, str], seconds: int = 3600, tables: str = ""
    ) -> None:
        provider, proxy, pages, monitor = (rig.ports() for _ in range(4))
        self.url = f"https://127.0.0.1:{proxy}"
        # Another host name makes it another site, as far as cookies go.
        self.provider = f"http://localhost:{provider}"
        self._names = names
        users = [f"--user-claims={json.dumps({'sub': sub, 'name': name})}" for sub, name in names.items()]
        rig.serve(code, provider, "oidc-provider-mock", f"--port={provider}", f"--token-max-age={seconds}", *users)
        connection = http.client.HTTPConnection("127.0.0.1", provider)
        connection.request("GET", "/jwks")
        key = RSAKey.import_key(json.load(connection.getresponse())["keys"][0]).as_pem().decode()

        ours = {
            "https://sso.example.vn": self.provider,
            "dau-moi.example.vn": f"127.0.0.1:{proxy}",
            "code: sso": f"code: {code}",
            "dau-moi-http": code,
            "2030-12-31": "2099-12-31",
            ":7400": f":{node}",
            ":8090": f":{pages}",
            ":8091": f":{monitor}",
            "*:443": f"*:{proxy}",
            "/etc/ssl/certs/dau-moi": f"{rig.folder}/{code}",
            "/etc/ssl/private/dau-moi": f"{rig.folder}/{code}",
        }
        rig.kho("apply", "-f", "-", stdin=from_manual("yaml", ours) + textwrap.indent(key, " " * 8))
        gateway = f"--role gateway --agency so-khcn --system {code} --name {code} --dir kho-data/certificates"
        rig.kho("cert", "client", *gateway.split())
        (rig.folder / f"kho-data/{code}.toml").write_text(from_manual("toml", ours) + tables)
        rig.serve(f"{code}-pages", pages, "kho-http", "--config", f"kho-data/{code}.toml")

        certify = f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=127.0.0.1 -keyout {code}.key -out {code}.crt"
        subprocess.run(certify.split(), cwd=rig.folder, check=True, capture_output=True)
        lines = [f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so" for name in MODULES.split()]
        lines += [f"Listen 127.0.0.1:{proxy}", "ServerName 127.0.0.1", "User www-data", "Group www-data"]
        lines += [f"PidFile {code}.pid", "DefaultRuntimeDir .", f"ErrorLog {code}-apache.log"]
        lines.append(f'CustomLog {code}-access.log "%r %>s %{{Referer}}i"')
        (rig.folder / f"{code}.conf").write_text("\n".join([*lines, from_manual("apache", ours)]))
        rig.serve(f"{code}-apache", proxy, "apache2", "-d", str(rig.folder), "-f", f"{code}.conf", "-DFOREGROUND")

    def is_asking(self, person: Person) -> bool:
        """Whether the browser shows the provider's sign-in."""
        return person.browser.driver.current_url.startswith(f"{self.provider}/oauth2/authorize")

    def sign_in(self, person: Person, sub: str, path: str = "/") -> None:
        """Opens a page without a session, and signs in."""
        person.name = self._names.get(sub, "")
        person.browser.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
        person.browser.open(self.url + path)
        person.enter("input[name=sub]", sub)
