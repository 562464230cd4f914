import Core
import Localization

/// The file that `kho deploy --example` prints.
package enum ExampleFile {
    /// Its text, with comments in the reader's language.
    package static func text(in localization: Localization = .current) -> String {
        func comment(_ message: Message) -> String { "# " + localization.text(message) }
        return """
            name = "bac-giang"
            \(comment("The directory of Kho's Debian packages."))
            packages = "./kho-\(Version.current)"
            \(comment("An empty bucket, or the path of a directory that all machines mount."))
            archive = "s3://s3.dr.example/kho-archive"
            \(comment("The storage nodes of this site vote. The others are standbys."))
            active = "main"
            \(comment("The user for ssh: root, or one who may use sudo without a password."))
            # ssh_user = "admin"

            [sites.main]
            storage.n1 = "10.1.0.11"
            storage.n2 = "10.1.0.12"
            storage.n3 = "10.1.0.13"
            query.q1 = "10.1.0.21"
            \(comment("Instances of kho-http on q1, with the addresses that their callers use."))
            public.q1 = "https://data.example.vn"
            # bus.q1 = "https://kho.example.vn"
            # stewards.q1 = "https://dau-moi.example.vn"

            [sites.second]
            storage.n4 = "10.2.0.11"
            query.q2 = "10.2.0.21"
            public.q2 = "https://data.example.vn"

            \(comment("Keys of khod.toml for all nodes."))
            [settings]
            \(comment("Only for a trial without encrypted volumes:"))
            # storage.encryption = "none"

            \(comment("Keys of kho-http.toml; likewise [bus_settings] and [stewards_settings]."))
            [public_settings]
            # site.name = "Dữ liệu mở"

            \(comment("The stewards' identity provider."))
            [sign_on]
            # issuer = "https://sso.example.vn"
            # client = "kho-dau-moi"
            # keys_until = "2030-12-31"

            """
    }
}
