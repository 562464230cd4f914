extension HelpExamples {
    /// The operators' commands.
    static let operation: Table = [
        "init": "kho init --nodes n1:7402,n2:7402,n3:7402 --query q1:7402",
        "cluster configure": "kho cluster configure --read-mode lease",
        "cluster fence": "kho cluster fence 7c1e52a09b3d4f6e8a1c0d2b5e7f9a34",
        "cluster unfence": "kho cluster unfence --admin-endpoints n1:7402 --yes",
        "cluster open": "kho cluster open --accept-loss",
        "cluster restart": "kho cluster restart q1 n2 --patience 5m",
        "member add": "kho member add --learner n4:7402",
        "member promote": "kho member promote n4",
        "member remove": "kho member remove n4 --yes",
        "member replace": """
        kho member add --learner n5:7402
        kho member replace n3 --by n5 --yes --timeout 10m
        """,
        "member transfer-leader": "kho member transfer-leader n2",
        "node new": "kho node new /etc/kho/n1.toml",
        "node status": """
        kho node status n1
        kho node status 127.0.0.1:7402 -o json
        """,
        "node drain": "kho node drain q1",
        "node resume": "kho node resume q1",
        "node rebuild": "kho node rebuild q1 --yes",
        "node rewrite": """
        kho node rewrite n1
        kho node rewrite --all
        """,
        "node backup": """
        kho node backup n1 today.kho
        mkdir -p backups
        kho node backup --local backups --keep 30d --config kho-data/n1.toml
        """,
        "node verify": "kho node verify today.kho --backup-key kho-data/backup.key",
        "node extract": #"""
        kho node extract today.kho --backup-key kho-data/backup.key \
            --archive kho-data/archive --dataset shops --to shops.jsonl
        """#,
        "node restore": #"""
        # The node must be stopped, and its data directory empty or missing.
        kho node restore today.kho --backup-key kho-data/backup.key \
            --config kho-data/n1.toml
        """#,
        "node recover": """
        kho node recover --config /etc/kho/n1.toml --dry-run
        kho node recover --config /etc/kho/n1.toml --cluster bac-giang
        """,
        "node backup-key": """
        kho node backup-key backup.key
        kho node backup-key backup.key --rotate
        kho node backup-key backup.key --show
        """,
        "config check": "kho config check kho-data/n1.toml",
        "config show": "kho config show kho-data/q1.toml",
        "cert ca": "kho cert ca --cluster bac-giang",
        "cert node": "kho cert node --name n1 --host n1 --host 10.0.0.11",
        "cert client": #"""
        echo '{kind: principal, agency: other-agency, code: portal}' | kho apply -f -
        kho cert client --role consumer --agency other-agency --system portal \
            --save-context portal
        """#,
        "cert renew": """
        kho cert renew --dir kho-data/certificates
        kho cert renew owner --dir kho-data/certificates
        """,
        "cert revoke": """
        kho cert renew owner --dir kho-data/certificates
        kho cert revoke --older-than kho-data/certificates/owner.crt
        """,
    ]

    /// The commands that read the archive, the disclosure log and the audit files.
    static let logs: Table = [
        "archive list": """
        kho archive list
        kho archive list kho-data/archive --backup-key kho-data/backup.key --keys
        """,
        "archive writes": "kho archive writes --dataset shops --since 7d",
        "archive verify": "kho archive verify kho-data/archive --backup-key kho-data/backup.key",
        "archive logs": "kho archive logs --to logs",
        "archive policy": "kho archive policy kho-archive",
        "archive lifecycle": "kho archive lifecycle kho-data/n1.toml kho-data/q1.toml",
        "disclosure search": """
        kho disclosure search --dataset shops --key 1
        kho disclosure search --consumer other-agency --since 2026-12-01 -o json
        """,
        "disclosure report": """
        kho disclosure report 2026-11
        kho disclosure report 2026 --by owner,dataset -o csv
        """,
        "disclosure marks": "kho disclosure marks 2026-11",
        "disclosure record-loss": "kho disclosure record-loss --reason 'The disk of q1 failed' --yes",
        "audit": "kho audit --since 7d",
        "requests": "kho requests --at 10:03 --sum",
    ]
}
