package vn.kho;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/** Opens connections over TCP: TLS 1.3 with certificates on both sides, who the node is, and its greeting. */
final class Dialler {
    private static final String PROTOCOL = "kho/1";
    /** Idle time before the first probe. Firewalls drop a connection long before the usual two hours. */
    private static final int KEEPALIVE_SECONDS = 60;
    /** Java names the alert that it has received only in the exception's message. */
    private static final Pattern CERTIFICATE_ALERT = Pattern.compile("Received fatal alert: (unknown_ca|decrypt_error"
            + "|(bad|unsupported)_certificate|certificate_(expired|revoked|unknown|required))\\b");

    /** The time for TCP, TLS and the greeting at one address. */
    final long timeoutNanos;
    /** The head start of an address over the next. Only tests change it. */
    volatile long staggerNanos = Race.STAGGER_NANOS;
    private final Settings settings;

    Dialler(Settings settings) {
        this.settings = settings;
        timeoutNanos = settings.connectTimeout().toNanos();
    }

    /** Host and port of {@code host:port} or {@code [::1]:port}; throws {@link KhoException.Invalid} for anything else. */
    static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) host = host.substring(1, host.length() - 1);
        else if (host.indexOf(':') >= 0) host = "";
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            if (!host.isEmpty() && port > 0) return InetSocketAddress.createUnresolved(host, port);
        } catch (IllegalArgumentException e) {
            // Said below.
        }
        throw KhoException.invalid("\"" + text + "\" is no address of a node: expected host:port");
    }

    /** Whether a node has refused the client's certificate. In TLS 1.3 the alert comes in place of WELCOME. */
    static boolean isRefusedCertificate(IOException e) {
        return CERTIFICATE_ALERT.matcher(Connection.text(e)).find();
    }

    /** Whether the client has refused the server's certificate. */
    static boolean isStranger(IOException e) {
        return e instanceof SSLPeerUnverifiedException || e.getCause() instanceof CertificateException;
    }

    /** Does TLS on a connected socket. The certificate must have the node's name, not its address. */
    SSLSocket handshake(String node, NodeSocket plain, Identity identity) throws IOException {
        InetSocketAddress address = address(node);
        plain.setTcpNoDelay(true);
        keepAlive(plain);
        // A final dot is for the resolver. No certificate has it.
        String host = address.getHostString().replaceFirst("\\.$", "");
        SSLSocket tls = (SSLSocket) identity.context.getSocketFactory()
                .createSocket(plain, host, address.getPort(), true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        check(tls, host, identity.name);
        return tls;
    }

    /**
     * Sends HELLO to the winner of a race, and waits for its answer.
     *
     * @param early gets the connection before the node has greeted, so that somebody else can give it up
     */
    Connection greet(Race.Winner winner, Identity identity, long nanosMax, Consumer<Connection> early)
            throws IOException, Malformed {
        long now = System.nanoTime();
        long greetBy = now + Math.min(winner.connectBy() - now, nanosMax);
        NodeSocket plain = winner.socket();
        Connection connection = null;
        try {
            long silenceNanos = settings.silence().toNanos();
            connection = new Connection(winner.node(), identity, winner.tls(), plain, silenceNanos, greetBy);
            early.accept(connection);
            connection.greet(Requests.hello(Requests.FEATURES, settings.program(), settings.programVersion()));
            return connection;
        } catch (IOException | RuntimeException | Malformed | Error e) {
            plain.close();
            if (connection == null) throw e;
            // What was given up failed because of that.
            String why = connection.closedBecause();
            connection.end(String.valueOf(e.getMessage()));
            if (why != null) throw new IOException(why, e);
            throw e;
        }
    }

    /** Finds the option by its name, since a container such as OSGi may hide the package {@code jdk.net}. */
    @SuppressWarnings("unchecked")
    private static void keepAlive(Socket socket) throws IOException {
        socket.setKeepAlive(true);
        for (SocketOption<?> option : socket.supportedOptions()) {
            if (option.name().equals("TCP_KEEPIDLE")) {
                socket.setOption((SocketOption<Integer>) option, KEEPALIVE_SECONDS);
            }
        }
    }

    /** The handshake made sure of the authority and the host; this, of the protocol and of who it is. */
    private static void check(SSLSocket tls, String host, Identity.Name own) throws IOException {
        if (!PROTOCOL.equals(tls.getApplicationProtocol())) {
            throw new SSLException("the server does not speak the protocol " + PROTOCOL);
        }
        X509Certificate certificate = (X509Certificate) tls.getSession().getPeerCertificates()[0];
        try {
            Identity.Name name = Identity.Name.of(certificate);
            if (name == null || !name.role().equals("node") || !name.cluster().equals(own.cluster())) {
                throw new SSLPeerUnverifiedException("the certificate " + (name == null ? certificate.getSubjectX500Principal() : name)
                        + " does not belong to a node of cluster " + own.cluster());
            }
            // Where a certificate holds no host, Java takes its common name for one, which is a node's name here.
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names.stream().noneMatch(entry -> entry.get(0).equals(2) || entry.get(0).equals(7))) {
                throw new SSLPeerUnverifiedException("the node's certificate is for no host, and not for " + host);
            }
        } catch (CertificateException e) {
            throw new SSLException("the node's certificate cannot be read", e);
        }
    }
}
