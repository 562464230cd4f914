"""The repository on which the pages are tried."""

import datetime

from rig import ROOT, Rig

COMMUNES = {"tan-yen": "Tân Yên", "viet-yen": "Việt Yên", "yen-the": "Yên Thế"}


def day(offset: int) -> str:
    """A day from today, as the forms take it."""
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=offset, hours=7)).strftime("%d/%m/%Y")


def prepare(rig: Rig) -> int:
    """Starts a repository with 1,236 households and the contexts `of-owner` and `of-tax`. Returns its client port."""
    port, _ = rig.start_kho()
    rig.kho("apply", "-f", str(ROOT / "Tests/HTTP/stewards.yaml"))
    folder = "kho-data/certificates"
    for agency in "owner", "tax":
        name = f"of-{agency}"
        rig.kho(*f"cert client --role consumer --agency {agency} --system system --name {name} --dir {folder}".split())
        files = f"--cert {folder}/{name}.crt --cert-key {folder}/{name}.key --ca {folder}/ca.crt"
        rig.kho("context", "add", name, "--endpoints", f"127.0.0.1:{port}", *files.split())
    communes = ["key,name", *(f"{code},{name}" for code, name in COMMUNES.items())]
    households = ["cccd,name,commune", *(f"024{n:09},Chủ hộ {n},{list(COMMUNES)[n % 3]}" for n in range(1236))]
    for dataset, lines in ("xa", communes), ("ho", households):
        rig.kho("import", dataset, "-f", "-", "--context", "of-owner", stdin="\n".join(lines) + "\n")
    return port
