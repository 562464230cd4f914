import AdminWire
import Admission
import Core
import Cryptography

/// How a fence is signed, and how it travels to a node's administration port.
extension Fence {
    /// Returns the signed statement; nil unless the key is P-256 or RSA, and the certificates fit into a fence.
    ///
    /// - Parameters:
    ///   - certificate: PEM. Only its certificates are taken, since the file may hold the key too.
    ///   - key: PEM.
    package func signed(certificate: [UInt8], key: [UInt8]) -> Fence? {
        guard let signer = try? PrivateKey(pem: key) else { return nil }
        let chain = Certificate.all(pem: String(decoding: certificate, as: UTF8.self))
        var fence = self
        fence.certificates = Array(chain.map { $0.pem }.joined().utf8)
        fence.signature = signer.signature(of: SHA256.digest(of: signedBytes))
        return fence.fits ? fence : nil
    }

    /// The request of `node.fence`.
    package var request: FenceRequest {
        var request = FenceRequest()
        request.verb = isLifted ? .unfence : .fence
        request.clusterID = cluster.description
        request.successor = successor.description
        request.time = time
        request.certificates = String(decoding: certificates, as: UTF8.self)
        request.signature = Hex.encode(signature)
        return request
    }

    /// Nil if the request is malformed or too large, or names one cluster twice.
    package init?(_ request: FenceRequest) {
        guard let cluster = ClusterID(request.clusterID), let successor = ClusterID(request.successor),
            cluster != successor, let signature = Hex.decode(request.signature)
        else { return nil }
        var fence = Fence(on: cluster, by: successor, time: request.time, isLifted: request.verb == .unfence)
        fence.certificates = Array(request.certificates.utf8)
        fence.signature = signature
        guard fence.fits else { return nil }
        self = fence
    }
}
