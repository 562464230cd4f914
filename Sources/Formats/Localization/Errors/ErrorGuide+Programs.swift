/// Errors of the programs themselves: `kho` from 8001, `khod` and `kho-http` from 8101.
extension ErrorGuide {
    static let toolErrors = [
        Entry(
            8001, "the command line is not valid",
            causes: [
                "A command, an option or an argument is misspelt or missing.",
                "The command needs a confirmation, and runs without a terminal.",
            ],
            remedies: [
                "Run the command that the error recommends, or see `--help` after the command.",
                "Give `--yes` in scripts that are meant to change or delete something.",
            ]),
        Entry(
            8002, "it is not known how to reach the cluster",
            causes: [
                "No context is chosen, and neither options nor variables name addresses and certificate.",
                "A certificate or its key cannot be read, has expired, or belongs to another cluster.",
            ],
            remedies: [
                "See which settings are in use, and where each comes from: `kho context show`.",
                "Save addresses and certificate once: `kho context add`.",
            ]),
        Entry(
            8003, "a file cannot be read or written",
            causes: [
                "The path is wrong.", "The user has no permission to read or write the file.", "The disk is full.",
                "The directory has no authority (`ca.crt`, `ca.key`), or a file of this name exists.",
            ],
            remedies: ["See the path and its owner with `ls -l`, and the free space with `df -h`."]),
        Entry(
            8004, "the contents of a file, or a value, are not valid",
            causes: [
                "A file has a line that cannot be read or breaks a rule of the dataset's schema.",
                "A name of a dataset or field is misspelt, or you may not see it.",
                "The file leaves open how it is to be read, as with dates or decimal separators.",
            ],
            remedies: [
                "Correct the line that the error names, or give the option that it recommends.",
                "See how a file would be read, without writing anything: `kho import --dry-run`.",
            ]),
        Entry(
            8005, "a check was made, and its answer is no",
            causes: ["What the command checks is not as it should be. The lines below the error say what was found."],
            remedies: ["Do what the error recommends, then repeat the check."]),
        Entry(
            8006, "a certificate or key cannot be created or read",
            causes: [
                "`ca.key` is not the key of the newest authority in `ca.crt`, or a file is not in PEM format.",
                "The authority's certificate has expired.",
            ],
            remedies: ["Give the directory of the certificates with `--dir`.", "See what is there: `kho cert list`."]),
        Entry(
            8007, "no node answers",
            causes: [
                "The addresses are wrong, or a firewall closes the port.", "khod does not run on these nodes.",
                "The certificate is of another cluster.",
            ],
            remedies: [
                "See the addresses and the certificate in use: `kho context show`.",
                "See on the nodes whether khod runs: `systemctl status khod`.",
                "Nodes of `kho start` are no services: run that command again.",
            ]),
        Entry(
            8008, "no answer within the time limit",
            causes: [
                "The cluster is without a leader, or is busy.", "The command needs longer than the limit of 10 s.",
            ],
            remedies: ["See the status of the nodes: `kho cluster status`.", "Allow more time with `--timeout`."]),
        Entry(
            8009, "the command was interrupted, or not confirmed",
            causes: ["Somebody answered a question with no, or pressed Ctrl-C."],
            remedies: ["Repeat the command if it was meant."]),
        Entry(
            8010, "the node broke the protocol",
            causes: ["kho and the node are of releases that do not fit together.", "A node has a fault."],
            remedies: ["Compare `kho version` with the nodes' versions in `kho cluster status`."]),
        Entry(
            8011, "the database of --source cannot be read",
            causes: ["The database does not answer, refuses the login, or has failed the query. Nothing was written."],
            remedies: ["Read the driver's words below the error. `isql NAME` tries a data source without Kho."]),
        Entry(
            8099, "an internal error occurred in kho", causes: ["Kho has a bug."],
            remedies: ["Report the fault with the command line and the output of `kho version`."]),
    ]

    static let nodeErrors = [
        Entry(
            8101, "the configuration is not valid",
            causes: [
                "The configuration file does not exist, or has an unknown key or a wrong value.",
                "A certificate that kho-http is to use cannot be read.",
            ],
            remedies: [
                "Correct the line that the error names.",
                "Check the file before the next start: `kho config check`, or `kho-http --check`.",
            ]),
        Entry(
            8102, "a file of the node cannot be read or written",
            causes: ["The user that runs khod has no permission.", "The disk is full or has a fault."],
            remedies: [
                "See the path and its owner with `ls -l`, and the free space with `df -h`.", "Start khod again.",
            ]),
        Entry(
            8103, "a file of the data directory is damaged",
            causes: ["The disk has a fault, or somebody changed the file."],
            remedies: [
                "Keep the data directory as it is, and start no copy of it.",
                "Replace a storage node with `kho member add` and `kho member replace`.",
                "Start a query node with a new, empty directory, and add it again with `kho member add`.",
            ]),
        Entry(
            8104, "the data directory belongs to another node or cluster",
            causes: [
                "`data` in the configuration names the directory of another node.",
                "The certificate is of another cluster.",
            ],
            remedies: ["Set `data` in the configuration to the directory of this node."]),
        Entry(
            8105, "another process uses the data directory",
            causes: ["khod runs already.", "Two nodes are configured with one directory."],
            remedies: [
                "See which process it is: `systemctl status khod`. `kho stop` ends those of `kho start`.",
                "Give each node a directory of its own.",
            ]),
        Entry(
            8106, "the certificate names another node",
            causes: ["The files in `[tls]` are those of another node."],
            remedies: ["Issue a certificate for the name in the configuration: `kho cert node`."]),
        Entry(
            8107, "a certificate or key cannot be used",
            causes: [
                "A file in `[tls]` is missing, is not in PEM format, or cannot be read by the user that runs khod.",
                "The key does not belong to the certificate, or the certificate has expired.",
            ],
            remedies: [
                "Check the files: `kho config check`.", "See which certificates have expired: `kho cert expiry`.",
            ]),
        Entry(
            8108, "the connections between the nodes cannot be set up",
            causes: ["`listen.peer` names an address that this machine does not have, or a port that is in use."],
            remedies: ["Correct `[listen]` in the configuration; `ss -ltnp` shows which process uses a port."]),
        Entry(
            8109, "a port cannot be opened",
            causes: ["Another process uses the port.", "The machine does not have the address."],
            remedies: ["See which process uses the port: `ss -ltnp`.", "Choose another port in `[listen]`."]),
        Entry(
            8110, "the node's log and its state do not fit together",
            causes: ["Files of the data directory are missing, or come from an older copy."],
            remedies: [
                "Keep the data directory as it is, and start no copy of it.",
                "Replace a storage node with `kho member add` and `kho member replace`.",
            ]),
        Entry(
            8111, "the node's log cannot be used",
            causes: ["The disk is full or has a fault.", "The log is damaged, or of a newer release."],
            remedies: ["Do what the second line of the error says.", "Start khod again."]),
        Entry(
            8112, "the node's state cannot be used",
            causes: ["The disk is full or has a fault.", "The cluster has a level that this release does not know."],
            remedies: ["Do what the second line of the error says.", "Start khod again."]),
        Entry(
            8113, "the data directory is on a network file system",
            causes: ["`data` in the configuration names a directory on NFS, SMB or the like."],
            remedies: ["Move the directory to a local disk, and set `data` in the configuration to it."]),
        Entry(
            8114, "there is no data directory",
            causes: ["The node's disk is not mounted.", "The node is new, and khod runs with `--existing`."],
            remedies: ["Mount the disk.", "Create the directory of a new node: `kho node new`."]),
        Entry(
            8115, "`kho node recover` or `kho node restore` was interrupted",
            causes: ["The machine or the command stopped before the new cluster's files were complete."],
            remedies: ["Repeat the command before khod starts. The node's data or the backup is still there."]),
        Entry(
            8116, "Encryption is required, but a path is not known to be encrypted",
            causes: [
                "The encrypted volume is not mounted, or a key or a log is outside it.",
                "Kho cannot see the encryption, as on ZFS, btrfs or a SAN.",
            ],
            remedies: [
                "Mount the volume, or move the path onto it.",
                "If the storage is encrypted in another way, set `[storage] encryption` to `external`.",
            ]),
        Entry(
            8117, "The data directory is a copy of one that runs",
            causes: ["A copy of a node's machine or directory was started in the network of its cluster."],
            remedies: [
                "Leave the original running. The copy lacks later votes and writes, and never starts again.",
                "To test the copy, cut it off from the cluster and its store, and run `kho node recover` there.",
            ]),
        Entry(
            8118, "A path is on no volume",
            causes: ["`[storage] require_volumes` is set, and data or a log would be lost with the container."],
            remedies: ["Mount one volume at the directory above `data`. The disclosure log is beside the data."]),
    ]
}
