/// Public parts of keys that were made for these tests.
enum KeySamples {
    /// RSA of 2,048 bits, for CN=lgsp.example.vn, until 2036-12-21T05:29:01Z.
    static let rsa = """
        -----BEGIN CERTIFICATE-----
        MIIDQDCCAiigAwIBAgIBATANBgkqhkiG9w0BAQsFADA5MQswCQYDVQQGEwJWTjEQ
        MA4GA1UECgwHU28gVFRUVDEYMBYGA1UEAwwPbGdzcC5leGFtcGxlLnZuMB4XDTI2
        MTIyNDA1MjkwMVoXDTM2MTIyMTA1MjkwMVowOTELMAkGA1UEBhMCVk4xEDAOBgNV
        BAoMB1NvIFRUVFQxGDAWBgNVBAMMD2xnc3AuZXhhbXBsZS52bjCCASIwDQYJKoZI
        hvcNAQEBBQADggEPADCCAQoCggEBAOPkA8FfoXimBLZp8hJa3JucCU+GFEO3jV+X
        1IW61VJzafbi2Gykx9/jcStPoXBUft3UxUxDIPTEGCWJa52OMmhPVu+sL1RB3uea
        YoFiXSmftZUDJYYyzK2h04iMU2Ow2pLK8l3fb5CZq0SfoxyUH0OoK9DpGVufudo3
        N285My3QCY2nG/Jnf4da10N39JF4c9qQ9S3SyHRbsIHdY1rphCO8nJxTMvY5Qw/v
        /cZWcodFP54TCly6agvRQibNGaY2tiz4VLJ2wHu0LiiUGV+TFV+ULCiNS/GQxNer
        ZeBdUn1qol6d3g1g3Ep7wXZhpPGclyLnmX6XzSGPoBfHnkixxPsCAwEAAaNTMFEw
        HQYDVR0OBBYEFPVRWSEq125aYrtz4E0e08MAfip0MB8GA1UdIwQYMBaAFPVRWSEq
        125aYrtz4E0e08MAfip0MA8GA1UdEwEB/wQFMAMBAf8wDQYJKoZIhvcNAQELBQAD
        ggEBAEgE5ia6ZmkhGBWfdaUPv57gj46+lJz4CYFo6bJTV7HF3AECk8+w06igt6hn
        ygYeNeWzgr1x+xSpzEiwsuqRSjMK0G4VHOprO1q335ZVn1GCOTcYEbsuzc3GMeJI
        1Kqo+vYMS/8NKkqrcpCeLpxhHdwXKPLKwrr3o3SV7cUBVo1JZjvcqQv7UyJXljDU
        Npc7E0wbOKaKToCxfYS8blzyg6iw6bWO9q7jqQbGPOVUxcaEMeEJ0I7qA0oSySpn
        tQEMLUU+WOE9iUUKl4oCNoyBxT0WnPgpYW03Qh5ruwtElrf0HqtZ1zkTjd1Xtgzv
        DCnr7TVRJRsThc2hnBZSBtZT1Lw=
        -----END CERTIFICATE-----

        """
    /// On P-256, for CN=localhost.
    static let localhost = """
        -----BEGIN CERTIFICATE-----
        MIIBiDCCAS6gAwIBAgIBAjAKBggqhkjOPQQDAjAjMQ0wCwYDVQQKDARXU08yMRIw
        EAYDVQQDDAlsb2NhbGhvc3QwHhcNMjYxMjI0MDUyOTAxWhcNMzYxMjIxMDUyOTAx
        WjAjMQ0wCwYDVQQKDARXU08yMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjO
        PQIBBggqhkjOPQMBBwNCAAS2TQ2VohQKzfiDZVKzsHAlSa12ZB/nhtRyVWR4yLU0
        aR0PlZ9/OnuB7Q0ecP5VuDaAmusMmfIRF+djS12asj4ao1MwUTAdBgNVHQ4EFgQU
        Bzb1zbRvOkhfaZZvr6ENF2WKrBIwHwYDVR0jBBgwFoAUBzb1zbRvOkhfaZZvr6EN
        F2WKrBIwDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNIADBFAiAjI50EcQsZ
        ObmWQb2Z8nUzTLXPPkqWtlA/LegioeS7/AIhAIoczwSfUkUYNQqBiwlqOPJDldOx
        eOP6Nkr40S4rpHOd
        -----END CERTIFICATE-----

        """
    static let p256 = """
        -----BEGIN PUBLIC KEY-----
        MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEC9NhtXWrONMLpNZhokVTak3d3cjh
        iSFJCexhfDyLRWMi4hMBZi+EMyUu1RPLnU1av1k9hQyu+q99th6t25JiAQ==
        -----END PUBLIC KEY-----

        """
    /// RSA of 1,024 bits.
    static let weak = """
        -----BEGIN PUBLIC KEY-----
        MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQCrNv8ks+aZ+sbkDoPT2cB1NpIp
        5L9/J4Lg96IZ85WAbuUDnnwY/E+jrGMly9md+64SK/Hl+oGvqdrkKzbSS8cFnqgu
        UyAzbg3vpq9vM19xES1GZByHrIWGcl+rKv4NTIUkwkFIUuugtbU9nSBxff/Ov7T8
        sDJ11XoV8vxFehgzZwIDAQAB
        -----END PUBLIC KEY-----

        """
    static let p384 = """
        -----BEGIN PUBLIC KEY-----
        MHYwEAYHKoZIzj0CAQYFK4EEACIDYgAE1mayoEZu+p01RI4NoAyMUm3eFuHQ/lpy
        ZV8Xamai1pN/ZPYnPDaR/Iz0fWq45leCfZ98cAK7rULltiq7wwBx+woe71AaI4JG
        gVCj/4smpgVjGghlyuVwTHtntVfivAT5
        -----END PUBLIC KEY-----

        """
    static let ed25519 = """
        -----BEGIN PUBLIC KEY-----
        MCowBQYDK2VwAyEAIyRltTclcVuSXQYLXyf55c11fKul13WdWf8wMN6W51A=
        -----END PUBLIC KEY-----

        """
    /// The public key of `rsa` in an older form.
    static let pkcs1 = """
        -----BEGIN RSA PUBLIC KEY-----
        MIIBCgKCAQEA4+QDwV+heKYEtmnyElrcm5wJT4YUQ7eNX5fUhbrVUnNp9uLYbKTH
        3+NxK0+hcFR+3dTFTEMg9MQYJYlrnY4yaE9W76wvVEHe55pigWJdKZ+1lQMlhjLM
        raHTiIxTY7DaksryXd9vkJmrRJ+jHJQfQ6gr0OkZW5+52jc3bzkzLdAJjacb8md/
        h1rXQ3f0kXhz2pD1LdLIdFuwgd1jWumEI7ycnFMy9jlDD+/9xlZyh0U/nhMKXLpq
        C9FCJs0Zpja2LPhUsnbAe7QuKJQZX5MVX5QsKI1L8ZDE16tl4F1SfWqiXp3eDWDc
        SnvBdmGk8ZyXIueZfpfNIY+gF8eeSLHE+wIDAQAB
        -----END RSA PUBLIC KEY-----

        """

    /// Eight public keys on P-256.
    static let many = [
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEpDhp6e0VbXMR2QRU4bZAXvTvh22x"
            + "GzvXBJ1NBTMIeU8ZBotjcfFsPMNQq3wgZIu7+r2yZ1xUXgkim3vJt4+iNg==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEjE9RDls9wAj1GA2OiOMdbuD9MvL0"
            + "OxzjxsKwCN5VEVb6n9eLowZE03TDePkfLXQAK9zNQtdZNWbQoQhL6yfi9Q==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEnGhO+IMcNHhp55ATCFeAU8QuKwb9"
            + "xOXyEZkYDflqD4kCT5pAs7PcOOBE1l6AketZeUPS+XlXWlpowAkURv3kCw==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEBymlp+bYbjqVwwMhUQllbKe8SHFO"
            + "54tCr9ATli2a5M5XytqAYN/N5CoKCRy9VBdW5+AGHi1mnQiBLx0hMHgzNw==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEUhTXNSQhIP7TDWlF7txorF3U7T/q"
            + "oi5PfwNa3pqoLlwa6CArHfDhgeySNRIOIoEE0k4UaHDHQA1/FIQkaqX1kw==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEXFg9IUTtRksKguW9dxD9VDw/uX53"
            + "GLcVFgL6+/GJmvK7nDDs1/rRk51uMTg3Uxg+WNz8gwdcskHlFLrle/h+2Q==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEWb7rNpRRH2FVkQKZPvz75tvlktWn"
            + "CYsXYurXAgyVeAaZQoZ8WTFVgzxR8wfAG1T4XEEkE6d/kT1jLk6Ht0yHng==",
        "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAETsntgfJaBUNB4OGVJJOh+OJQnL6j"
            + "toBBpqhzTSEbi1EDQjD0Aol9BuJib4gO3VOO1xNaGblp/6QBAqhuIlW8iw==",
    ].map { "-----BEGIN PUBLIC KEY-----\n\($0)\n-----END PUBLIC KEY-----\n" }
}
