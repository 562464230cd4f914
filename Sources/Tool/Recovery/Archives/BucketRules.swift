import Archive
import Console
import Core
import NodeFiles

/// The rights and the lifecycle of an archive's S3 bucket, as the documents that S3's API takes.
package enum BucketRules {
    /// The store keeps files so much longer than the nodes, whose days begin at another hour.
    private static let spareDays: Int = 2
    /// For so long a file that an intruder has overwritten can be brought back. The object lock has the same term.
    private static let noncurrentDays: Int64 = 30
    /// No upload takes so long.
    private static let uploadDays: Int64 = 7

    /// All that the transport and the drill need. It has no right to delete.
    ///
    /// Throws for what is no bucket's name: the policy would match no bucket, or with `*` all of them.
    package static func policy(bucket: String) throws(CommandError) -> Document {
        let allowed = Set("abcdefghijklmnopqrstuvwxyz0123456789.-".utf8)
        guard (3...63).contains(bucket.utf8.count), allowed.isSuperset(of: bucket.utf8) else {
            throw .usage(
                "\"\(bucket)\" is not the name of a bucket",
                remedy: "the name alone: 3 to 63 lowercase letters, digits, dots and hyphens")
        }
        let name: String = "arn:aws:s3:::" + bucket
        // SeaweedFS checks the listing of a prefix against the files.
        let both: Document = .array([.string(name), .string(name + "/*")])
        let listing: Document = ["Effect": "Allow", "Action": ["s3:ListBucket"], "Resource": both]
        let actions: Document = ["s3:PutObject", "s3:GetObject", "s3:AbortMultipartUpload"]
        let files: Document = ["Effect": "Allow", "Action": actions, "Resource": .string(name + "/*")]
        return ["Version": "2012-10-17", "Statement": .array([listing, files])]
    }

    /// Expires each kind of file after the longest term of these nodes. `ends/` and `last/` lose only old versions.
    ///
    /// Throws unless the nodes include both roles: a missing one could have the longer term.
    ///
    /// - Parameter former: the names of other nodes whose backups the bucket may have.
    package static func lifecycle(of nodes: [NodeConfiguration], former: [String] = []) throws(CommandError) -> Document
    {
        let storage = nodes.filter { $0.role == .storage && $0.archive != nil }
        guard let days = storage.compactMap({ $0.archive?.keepDays }).max(),
            let logDays = nodes.map({ $0.disclosures.keepDays }).max(), nodes.contains(where: { $0.role == .query })
        else {
            throw .usage("give the configuration files of the storage nodes that archive, and of the query nodes")
        }
        var rules: [Document] = [expiry(of: "pieces/", after: days), expiry(of: "logs/", after: logDays)]
        for name in Set(storage.map { $0.name } + former).sorted() { rules.append(expiry(of: name + "-", after: days)) }
        let noncurrent: Document = ["NoncurrentDays": .int(noncurrentDays)]
        let unfinished: Document = ["DaysAfterInitiation": .int(uploadDays)]
        let versions: Document = [
            "ID": "kho-versions", "Status": "Enabled", "Filter": ["Prefix": ""],
            "NoncurrentVersionExpiration": noncurrent, "Expiration": ["ExpiredObjectDeleteMarker": true],
            "AbortIncompleteMultipartUpload": unfinished,
        ]
        return ["Rules": .array(rules + [versions])]
    }

    private static func expiry(of prefix: String, after days: Int) -> Document {
        let filter: Document = ["Prefix": .string(prefix)]
        let expiration: Document = ["Days": .int(Int64(days + spareDays))]
        return ["ID": .string("kho-" + prefix), "Status": "Enabled", "Filter": filter, "Expiration": expiration]
    }
}
