/// A row of docs/reference/configuration.md. The range of a number is not here: it is taken from the reader.
struct ConfigurationKey {
    enum Default: Equatable {
        case required
        /// A TOML value, which is checked against the reader.
        case value(String)
        case described(String)
    }

    let name: String
    let fallback: Default
    let meaning: String

    private init(_ name: String, _ fallback: Default, _ meaning: String) {
        (self.name, self.fallback, self.meaning) = (name, fallback, meaning)
    }

    static let ofEveryNode: [Self] = [
        Self(
            "role", .required,
            #"`"storage"` keeps the log and votes. `"query"` has a replica, does not vote, and serves clients."#),
        Self(
            "expand", .value("false"),
            "Replace `${NAME}` in strings by that environment variable, which must be set. `$${` stands for `${`."),
        Self(
            "name", .required,
            "The node's name in its certificate and in every `kho` command: `a` to `z`, digits, `-`, `_` and `.`."),
        Self(
            "data", .required,
            """
            The data directory, on a local disk and for this node only. `khod` creates it unless it runs with \
            `--existing`.
            """),
        Self(
            "audit", .described("`audit.jsonl` in the data directory"),
            "The audit file: one line of JSON for every administrative command and every denial."),
        Self("listen.peer", .value(#""0.0.0.0:7401""#), "The address for other nodes."),
        Self("listen.admin", .value(#""127.0.0.1:7402""#), "The address for administrators, who use `kho`."),
        Self(
            "listen.metrics", .described("`127.0.0.1`, at the port of `listen.admin` plus one"),
            """
            The address for [metrics and probes](../operating/monitor.md): plain HTTP without certificates. A host \
            alone gets port 7403. If the default port is in use, the node runs without metrics.
            """),
        Self("advertise.peer", .described("`listen.peer`"), "The address at which other nodes reach this one."),
        Self("advertise.admin", .described("`listen.admin`"), "The address at which `kho` reaches this node."),
        Self(
            "peers.NAME", .described("none"),
            """
            The peer address at which the node `NAME` is tried first. It is needed only when [all nodes move at \
            once](by-hand.md#move-a-node), and may stay afterwards.
            """),
        Self("tls.certificate", .required, "The node's certificate."),
        Self("tls.key", .required, "The certificate's private key."),
        Self("tls.ca", .required, "The CA that issued the certificates of all nodes and clients."),
        Self(
            "log.level", .value(#""info""#),
            "`trace`, `debug`, `info`, `notice`, `warning` or `error`. The log goes to standard error."),
        Self(
            "backup.key", .described("none"),
            """
            The [key file](../operating/backup.md), or `credential:NAME` for a systemd credential. Without it the \
            node makes no backups.
            """),
        Self(
            "backup.required", .value("true"),
            """
            Whether health fails while the cluster has records and no backup. `false` on one node is enough, as for a \
            test cluster.
            """),
        Self(
            "disclosures.folder",
            .described(
                "beside the data directory: `disclosures` if that is named `data`, otherwise its name and `-disclosures`"
            ),
            """
            The node's own folder for the [disclosure log](disclosure-log.md#files), best on a disk of its own. Set \
            it before you rename a data directory. The node locks the folder, and a second node writes nothing there.
            """),
        Self(
            "disclosures.keep_days", .value("400"),
            "A file of the disclosure log is removed so many days after its last mark."),
        Self(
            "archive.folder", .described("none: the node does not archive"),
            """
            The local folder of the [archive](storage.md#archive), in which the timer stores its backups too. \
            It needs `backup.key`.
            """),
        Self(
            "archive.outbox", .value("true"),
            "A file counts as stored when it has left `outbox/`. With `false` the folder is the final place."),
        Self(
            "archive.keep_days", .value("30"),
            "Pieces of the log are removed after so many days, except those after the newest verified backup."),
        Self(
            "archive.keep_size", .described("no limit"),
            "Above this size the oldest pieces of the log are removed earlier, with the same exception."),
        Self(
            "storage.map_size", .value(#""64 GiB""#),
            """
            The limit of the state: the most that records, indexes and stored changes can grow to. Most \
            writes are refused within a reserve at its end, which is an eighth of it and at most 1 GiB.
            """),
        Self("storage.segment_size", .value(#""64 MiB""#), "The size of one file of the log."),
        Self(
            "storage.log_retention", .value(#""32 MiB""#),
            """
            The log kept before the last checkpoint, for nodes that are slightly behind; others get a snapshot. \
            During a snapshot's transfer the leader keeps up to 16 times as much. A query node keeps 1 MiB.
            """),
        Self(
            "storage.low_space", .value(#""512 MiB""#),
            """
            The free disk space below which most writes are refused; deletions go on. The disclosure log needs twice \
            as much, and a query node with that log on the same disk is low on space below three times as much.
            """),
        Self(
            "storage.checkpoint_bytes", .value(#""64 MiB""#),
            "A checkpoint begins after this much was written to the state."),
        Self("storage.checkpoint_milliseconds", .value("10_000"), "A checkpoint also begins after this time."),
        Self(
            "storage.require_volumes", .value("false"),
            "Refuse to start if the data or a log is in memory or on a container's overlay. Otherwise the node warns."),
        Self(
            "storage.encryption", .described("not set: health warns"),
            """
            What follows if data or a key is not on [encrypted storage](../operating/encryption.md#the-check): \
            `"required"` refuses to start, `"external"` and `"none"` accept it.
            """),
        Self(
            "storage.snapshot_rate", .value(#""64 MiB""#),
            "The bytes per second at which the node sends a snapshot to another, or rewrites its state."),
        Self(
            "storage.rewrite_days", .value("7"),
            "Deleted records [leave the node's files](storage.md#rewrite) within so many days. 0 means never."),
        Self(
            "storage.page_reader", .value("true"),
            "With `false`, LMDB alone reads the state. That is slower, and scans check no page numbers."),
        Self("consensus.tick_milliseconds", .value("20"), "The length of one tick of consensus."),
        Self(
            "consensus.election_ticks", .value("10"),
            """
            The ticks without a leader before a voter starts an election. Each wait is drawn between this number and \
            just under twice as many.
            """),
        Self(
            "consensus.heartbeat_ticks", .value("2"),
            "The ticks between the leader's heartbeats, at most half of `election_ticks`."),
    ]

    static let ofQueryNodes: [Self] = [
        Self("listen.client", .value(#""0.0.0.0:7400""#), "The address for clients, over KHO/1."),
        Self("advertise.client", .described("`listen.client`"), "The address at which clients reach this node."),
        Self(
            "limits.connections", .value("10_000"),
            "The most client connections at a time; further ones are refused. A low limit on open files lowers it."),
        Self(
            "loops.clients", .described("the number of processors that CPU affinity and cgroup allow"),
            "The event loops for clients. Set fewer to leave processors to other programs."),
        Self(
            "loops.busy_poll_microseconds", .value("25"),
            """
            How long an event loop polls after answering reads, before it sleeps. Set 0 if you pay for processor \
            time, or if `top` should show the real load.
            """),
        Self("loops.slow_milliseconds", .value("100"), "The time from which `kho requests` lists a request."),
    ]

    static let ofTheGateway: [Self] = [
        Self(
            "nodes", .required,
            """
            The query nodes, as a list of `"host:port"`. The default port is 7400. If one fails, the next is used.
            """),
        Self(
            "expand", .value("false"),
            "Replace `${NAME}` in strings by that environment variable, which must be set. `$${` stands for `${`."),
        Self("spread", .value("false"), "Prefer the nodes in a random order, so that several instances share them."),
        Self(
            "url", .required,
            "The address that callers use. Links and errors are built from it, never from the `Host` header."),
        Self(
            "tls.certificate", .required, "The certificate with the role `gateway`, for the connections to the nodes."),
        Self("tls.key", .required, "The certificate's private key."),
        Self("tls.ca", .required, "The cluster's CA certificate."),
        Self("listen.address", .value(#""127.0.0.1:8080""#), "The address for callers."),
        Self(
            "listen.certificate", .described("none"),
            "The certificate for HTTPS (TLS 1.2 or 1.3). Required except on loopback, or with `listen.plain`."),
        Self("listen.key", .described("none"), "The private key of `listen.certificate`. Each needs the other."),
        Self(
            "listen.clients", .described("none"),
            """
            The CA of callers' client certificates. It needs `listen.certificate`. Required with `tokens.header`, \
            except on loopback.
            """),
        Self(
            "listen.monitor", .value(#""127.0.0.1:8081""#),
            "The address for `/livez`, `/readyz` and `/metrics`, always a loopback one."),
        Self(
            "listen.metrics", .described("none"),
            "A second address for `/metrics`, `/livez` and a `/readyz` that gives no reason. The default port is 7404."),
        Self(
            "listen.plain", .value("false"),
            "Serve plain HTTP at any address, behind an ingress that ends TLS. Only for the public site, without tokens."
        ),
        Self(
            "tokens.header", .described("none"),
            """
            The header that carries the token, such as `"X-JWT-Assertion"` (WSO2) or `"Authorization"`. Without \
            `[tokens]` every caller is anonymous.
            """),
        Self(
            "tokens.path", .value("false"),
            """
            Whether the token is the first part of the path, as with `kho start --stewards`. It needs `[steward]`, \
            and loopback addresses in `url` and `listen.address`.
            """),
        Self(
            "steward.records", .described("none"),
            """
            `"read"` adds [tables and files](../sharing/clerks.md) to the pages for \
            stewards, and `"write"` uploads too.
            """),
        Self(
            "steward.sign_out", .described("none"),
            """
            The address that ends the proxy's session. With the table `[steward]`, even an empty one, the instance \
            serves only the [pages for stewards](../sharing/stewards.md).
            """),
        Self(
            "files.max_size", .value(#""256 MiB""#), "The largest upload."),
        Self(
            "files.folder", .described("`TMPDIR` or `/var/tmp`"),
            "Where uploads and large workbooks are stored temporarily. It needs free space for four uploads."),
        Self(
            "storage.encryption", .described("not set: the start warns"),
            "As for `khod`, and applies to [`files.folder`](../operating/encryption.md#uploads)."),
        Self("site.name", .value(#""Cổng dữ liệu mở""#), "The name of the [open data](../sharing/open-data.md) site."),
        Self("site.name_english", .value(#""Open data portal""#), "The site's name in English."),
        Self(
            "site.description",
            .value(#""Dữ liệu mở của các cơ quan nhà nước trong tỉnh: xem, tìm và tải về miễn phí.""#),
            "The site's description."),
        Self(
            "site.description_english",
            .value(#""Open data of the province's agencies: read, search and download, free of charge.""#),
            "The site's description in English."),
        Self("site.publisher", .value(#""Kho dữ liệu số dùng chung của tỉnh""#), "The site's publisher."),
        Self("site.province", .described("none"), "The province's name, above that of the site."),
        Self("site.emblem", .described("none"), "A PNG or JPEG file of at most 1 MiB, shown beside the names."),
        Self(
            "site.colour", .described("blue"),
            "The colour of links and buttons, such as `\"#a3170f\"`. One that is too light to read is refused."),
        Self("log.requests", .value("true"), "Whether each answer writes a line to standard output."),
    ]
}
