import Console
import Core
import Glibc

/// The archive and the backup key that the cluster's file names, for a command on the workstation.
package struct DeployedArchive {
    /// A bucket stays mounted here until the process ends.
    package let folder: String
    /// The path of the key file.
    package let key: String

    /// The nodes add pieces while an undo waits for them, so listings are not kept for long.
    private static let mounting: String = """
        trap '' INT; d=$(mktemp -d) || exit
        rclone mount --read-only --no-checksum --use-server-modtime --dir-cache-time 5s "$0" "$d" & until mountpoint -q "$d"
        do kill -0 $! 2>/dev/null || { rmdir "$d"; exit 1; }; sleep 0.2; done
        echo "$d"; cat; fusermount3 -uz "$d"; wait; rmdir "$d"
        """

    /// Nil if the working directory has no `cluster.toml`. Warns if the context seems to be another cluster's.
    package static func find(beside settings: Settings) throws -> DeployedArchive? {
        guard FileAccess.exists(Deployment.usualPath) else { return nil }
        do {
            let file = try ClusterFile.load(Deployment.usualPath)
            let hosts = ((settings.endpoints?.value ?? []) + (settings.adminEndpoints?.value ?? [])).map(\.host)
            if let context = settings.context, !file.nodes.contains(where: { hosts.contains($0.host) }) {
                StandardStreams.warn(
                    "this reads the archive of cluster.toml, and context \(context) names none of its nodes")
            }
            var secrets = Secrets(of: file)
            try secrets.readCredentials()
            let folder = file.store.isBucket ? try mount(file.store, secrets.credentials) : file.store.target
            return DeployedArchive(folder: folder, key: secrets.backupKeyPath)
        } catch { throw Session.told(error) }
    }

    private static func mount(_ store: Store, _ credentials: Store.Credentials?) throws -> String {
        // Other users can read a process's arguments, but not its environment.
        let variables = store.options(credentials).map {
            ("RCLONE_CONFIG_\(Store.remote)_\($0.name)".uppercased(), $0.value)
        }
        let program = try Program(
            ["bash", "-c", mounting, store.target], environment: Dictionary(uniqueKeysWithValues: variables),
            seconds: 120)
        while program.status == nil, !program.output.hasSuffix("\n") { usleep(20_000) }
        guard program.status == nil else {
            var error = CommandError.file("the store cannot be mounted", remedy: "apt-get install rclone fuse3")
            error.details = program.lastErrors
            throw error
        }
        // The script unmounts when this descriptor is closed, so also after this process was killed.
        _ = program.copiedInput()
        return String(program.output.dropLast())
    }
}
